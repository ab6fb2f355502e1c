#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"

namespace systole::crmd::machines {

/// A corosync.conf, or a section of one, for editing. Its text keeps every line that was not
/// edited, with the comments.
class ConfSection {
 public:
  /// Errors: those of corosync_conf::parse().
  static base::Result<ConfSection> read(std::string_view text);
  std::string text() const;

  /// The last value of a key in this section; empty if there is none.
  std::string_view value(std::string_view key) const;
  void set(std::string_view key, std::string_view value);
  void erase(std::string_view key);

  // A reference to a section is valid until its parent changes.
  /// The first section with this name, which is created if necessary.
  ConfSection& section(std::string_view name);
  ConfSection& append_section(std::string_view name);
  std::vector<ConfSection*> sections(std::string_view name);
  void erase_section(const ConfSection* section);

 private:
  enum class Kind : std::uint8_t { kSection, kValue, kComment };

  std::string inner_indent() const;

  Kind kind_ = Kind::kSection;
  std::string name_;
  std::string value_;
  std::string line_;  ///< its first line with the line feed; empty for the whole file
  std::string closing_line_;
  std::vector<ConfSection> entries_;
};

}  // namespace systole::crmd::machines
