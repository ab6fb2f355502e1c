#include "lib/import/keepalived/notifications.h"

#include <algorithm>
#include <map>
#include <set>

#include "lib/base/strings.h"

namespace systole::importer {
namespace {

using base::cat;

/// The command lines of the scripts, by the state.
std::map<std::string, Words> commands_of(const VrrpUnit& unit) {
  std::map<std::string, Words> commands;
  for (const Notification& notification : unit.notifications) {
    std::string line = command_line(notification.command);
    if (notification.priority) {
      line +=
          notification.priority == unit.priority ? " $priority" : cat(" ", *notification.priority);
    }
    commands[notification.state].push_back(std::move(line));
  }
  return commands;
}

Parameters hook_parameters(Conversion& conversion, const NodeUnit& version) {
  Parameters parameters;
  for (const auto& [state, commands] : commands_of(*version.unit)) {
    parameters.emplace_back("on_" + state, hook_line(conversion, commands));
  }
  parameters.emplace_back("priority", cat(version.unit->priority));
  const std::vector<Notification>& scripts = version.unit->notifications;
  const bool passes_priority =
      std::any_of(scripts.begin(), scripts.end(),
                  [](const Notification& script) { return script.priority.value_or(0) != 0; });
  std::map<std::string, Words> lists;
  for (const WatchedTracker& watched : version.trackers) {
    const Tracker& tracker = *watched.tracker;
    if (tracker.list.empty()) continue;
    const std::string term = cat(watched.attribute, tracker.applies_on_pass ? "=1" : "=0");
    if (tracker.weight != 0 && tracker.list == "track_script" && passes_priority) {
      conversion.note(
          tracker.origin, Outcome::kApproximated,
          "the cluster waits for the first results, so the first call of notify already "
          "gets the priority with this weight");
    }
    if (tracker.weight != 0) {
      lists["weights"].push_back(cat(term, ":", tracker.weight));
      continue;
    }
    lists["faults"].push_back(term);
    // Further parameters are delays, which only the check applies.
    if (tracker.list == "track_interface" && !tracker.applies_on_pass &&
        tracker.probe.parameters.size() == 1) {
      lists["interfaces"].push_back(tracker.name);
    }
  }
  for (const auto& [name, words] : lists) parameters.emplace_back(name, base::join(words, " "));
  for (const auto& [name, value] : parameters) {
    conversion.spend(version.unit->origin.place, 3 * value.size());
  }
  return parameters;
}

}  // namespace

void add_notifications(Conversion& conversion, const std::vector<NodeUnit>& versions,
                       Group& group) {
  std::size_t most_commands = 0;
  bool needs_clone = false;
  for (const NodeUnit& version : versions) {
    for (const auto& [state, commands] : commands_of(*version.unit)) {
      most_commands = std::max(most_commands, commands.size());
      needs_clone = needs_clone || state != "master";
    }
  }
  if (most_commands == 0) return;
  // An action can wait for the scripts of another, and then run those of two states.
  Primitive common{.agent = "ocf:systole:hooks",
                   .parameters = {{"name", group.id}},
                   .monitor_interval = std::chrono::seconds(60),
                   .timeout = kHookTime * static_cast<int>(3 * most_commands + 1)};
  std::vector<std::pair<std::string, Parameters>> parameters;
  std::set<std::string> checks;
  for (const NodeUnit& version : versions) {
    parameters.emplace_back(version.node, hook_parameters(conversion, version));
    for (const WatchedTracker& watched : version.trackers) checks.insert(watched.clone);
  }
  add_node_parameters(common, std::move(parameters));
  const Place place = versions.front().unit->origin.place;
  const auto part = [&](std::string_view suffix, std::string_view position) {
    Primitive primitive = common;
    primitive.id = conversion.new_id(place, cat(group.id, suffix));
    primitive.parameters.emplace_back("position", position);
    return primitive;
  };
  group.members.push_back(part("-notify", "last"));
  if (!needs_clone) return;
  group.members.insert(group.members.begin(), part("-notify-first", "first"));
  Primitive watcher = part("-notify-node", "clone");
  watcher.monitor_interval = std::chrono::seconds(2);
  const std::string clone = add_clone(conversion, place, std::move(watcher));
  for (const std::string& check : checks) add_order(conversion, place, check, clone);
  add_order(conversion, place, clone, group.id);
  if (versions.size() >= conversion.cluster().nodes.size()) return;
  Location ban{.resource = clone, .score = kNever};
  for (const NodeUnit& version : versions) ban.conditions.push_back({"#uname", "ne", version.node});
  add_location(conversion, place, "nodes", ban);
}

}  // namespace systole::importer
