#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"

namespace systole::corosync_conf {

/// One line of a corosync.conf. Its views point into the file's text.
struct Line {
  enum class Kind : std::uint8_t { kComment, kValue, kSection, kSectionEnd };
  Kind kind = Kind::kComment;  ///< a blank line is a comment
  std::string_view text;       ///< without the line feed
  std::string_view name;       ///< of the value or the section
  std::string_view value;
  std::string key;  ///< of a value, in Corosync's configuration map: "nodelist.node.0.name"
};

/// All lines of the file, in which each section has its end. As in Corosync, a comment must have a
/// line of its own.
///
/// Errors: kInvalidArgument for bad syntax; the message names the line if it can.
base::Result<std::vector<Line>> read_lines(std::string_view text);

}  // namespace systole::corosync_conf
