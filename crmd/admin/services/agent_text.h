#pragma once

#include <string>
#include <vector>

#include "crmd/admin/change/editing.h"

/// An agent with its parameters as one word: AGENT,NAME=VALUE,NAME="VALUE".
namespace systole::crmd::services {

/// The note of a member that has AgentText::embedded_names.
inline constexpr std::string_view kEmbeddedNames = "embedded-names";

struct AgentText {
  std::string agent;
  change::Parameters parameters{};
  /// Each word with '=' that follows a blank in a value without quotes. If it names a parameter of
  /// the agent, the user has probably left out a comma.
  std::vector<std::string> embedded_names{};
};

/// A value without quotes goes on until a comma and a word with '='. Quotes around a whole value
/// are removed; inside double quotes, a backslash protects a quote or a backslash. Errors: kUsage.
base::Result<AgentText> parse_agent_text(std::string_view text);

/// Whether parse_agent_text() would misread the value without quotes.
bool needs_quotes(std::string_view value);

std::string agent_text(std::string_view agent, const change::Parameters& parameters);

}  // namespace systole::crmd::services
