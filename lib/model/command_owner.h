#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/strings.h"

/// How the controllers learn that the command behind a temporary constraint has ended (decision
/// 0076). The id of the constraint's rule names a node and a token. The command and its clean-up
/// process keep an abstract datagram socket with that token bound on that node.
namespace systole::model {

struct CommandOwner {
  std::string node_id;
  std::string token;  ///< without a dot

  std::string socket_name() const { return base::cat("systole-command-1.", token); }
};

inline constexpr std::string_view kOwnerInfix = "-of-command-1.";

inline std::string owned_rule_id(std::string_view constraint, const CommandOwner& owner) {
  return base::cat(constraint, kOwnerInfix, owner.node_id, ".", owner.token);
}

/// Nothing for any other id.
inline std::optional<CommandOwner> owner_of_rule(std::string_view id) {
  const std::size_t at = id.rfind(kOwnerInfix);
  if (at == std::string_view::npos) return std::nullopt;
  const std::vector<std::string_view> words = base::split(id.substr(at + kOwnerInfix.size()), ".");
  if (words.size() != 2) return std::nullopt;
  return CommandOwner{std::string(words[0]), std::string(words[1])};
}

}  // namespace systole::model
