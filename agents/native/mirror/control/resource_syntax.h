#pragma once

#include <optional>
#include <string_view>
#include <vector>

/// The structure of DRBD's configuration files. All results point into the text that was read.
namespace systole::mirror {

/// A setting such as `ping-int 1;`, or a section such as `on node1 { ... }`.
struct Statement {
  std::vector<std::string_view> words{};   ///< never empty; without their quotes
  std::string_view text{};                 ///< from the first word to the `;` or `}`
  std::optional<std::string_view> body{};  ///< between the braces of a section

  std::string_view keyword() const { return words.front(); }
};

/// The statements at the top level of a file or a body. It leaves out an unfinished one.
std::vector<Statement> statements_in(std::string_view text);

/// The sections with this keyword at the top level of `text`.
std::vector<Statement> sections_in(std::string_view text, std::string_view keyword);

/// The section `resource NAME`.
std::optional<Statement> find_resource(std::string_view text, std::string_view name);

/// The section `on NAME...` of a node, in a file or in the body of a resource. If no section has
/// the node's exact name, the name may have a domain on one side only.
std::optional<Statement> find_host(std::string_view text, std::string_view node);

/// Whether the names are equal, or one is the other with a domain.
bool is_same_host(std::string_view one, std::string_view other);

}  // namespace systole::mirror
