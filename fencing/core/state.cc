#include "fencing/core/state.h"

#include "lib/base/strings.h"

namespace systole::fencing {

std::vector<HistoryEntry> visible_history(const State& state, const std::string& target) {
  std::vector<HistoryEntry> entries;
  const auto wanted = [&target](const HistoryEntry& entry) {
    return target.empty() || base::equal_ignoring_case(entry.target, target);
  };
  for (const HistoryEntry& entry : state.history.entries()) {
    // Clients would list it as a failure until somebody cleans it up.
    const bool is_cancelled =
        entry.action != Action::kOn && entry.result.status == ExecutionStatus::kCancelled;
    if (wanted(entry) && !is_cancelled) entries.push_back(entry);
  }
  for (const Operation& operation : state.operations) {
    if (wanted(operation.entry)) entries.push_back(operation.entry);
  }
  return entries;
}

std::optional<std::string> node_name(const State& state, NodeNumber number) {
  const auto member = state.names.find(number);
  if (member != state.names.end()) return member->second;
  for (const auto& [name, id] : state.configuration.node_ids) {
    if (id == number.value()) return name;
  }
  return std::nullopt;
}

NodeNumber node_number(const State& state, const std::string& name) {
  for (const auto& [number, known] : state.names) {
    if (base::equal_ignoring_case(known, name)) return number;
  }
  for (const auto& [known, id] : state.configuration.node_ids) {
    if (base::equal_ignoring_case(known, name)) return NodeNumber(id);
  }
  return {};
}

std::string known_spelling(const State& state, const std::string& name) {
  const std::optional<std::string> known = node_name(state, node_number(state, name));
  // The configuration may have another name for the number of a member.
  return known && base::equal_ignoring_case(*known, name) ? *known : name;
}

}  // namespace systole::fencing
