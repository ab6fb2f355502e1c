#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"

namespace systole::crmd::services {

/// A value of a YAML document. Each scalar is a text, so "no" and "010" stay as they are written.
struct YamlNode {
  enum class Type : std::uint8_t { kNull, kScalar, kList, kMap };

  Type type = Type::kNull;
  int line = 0;       ///< of its key, if it has one
  std::string key{};  ///< in the map that contains it
  std::string text{};
  std::vector<YamlNode> children{};
};

/// Reads one document, and expands its aliases. It limits the size, the nesting and the expansion,
/// and refuses repeated keys, tags, unclosed quotes and conflict markers. Errors: kInvalidArgument
/// with the line, and kTooLarge.
base::Result<YamlNode> parse_yaml(std::string text);

/// Whether a merge in git has written this line.
bool is_conflict_marker(std::string_view line);

base::Error error_at(int line, std::string_view message);

/// `text` as a scalar outside of brackets, in quotes where any reader of YAML needs them.
std::string yaml_scalar(const std::string& text);

/// The entry of a map with its key and all lines below it. Values of a list are scalars or maps.
std::string yaml_entry(const YamlNode& node, std::size_t indentation);

}  // namespace systole::crmd::services
