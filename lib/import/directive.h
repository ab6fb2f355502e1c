#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace systole::importer {

/// A line of a source.
struct Place {
  /// The index that the conversion gave to the file.
  std::size_t file = 0;
  /// From 1. 0 stands for the whole file.
  int line = 0;
};

/// One statement of any of the formats: a keyword, its values, and the statements of its block.
struct Directive {
  Place place{};
  std::string keyword{};
  std::vector<std::string> values{};
  std::vector<Directive> children{};

  /// The value at `index`, or the empty text.
  std::string_view value(std::size_t index = 0) const {
    return index < values.size() ? std::string_view(values[index]) : std::string_view();
  }
};

}  // namespace systole::importer
