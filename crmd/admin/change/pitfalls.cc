#include "crmd/admin/change/pitfalls.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <set>

#include "lib/base/strings.h"
#include "lib/ocf/agent.h"

namespace systole::crmd::change {
namespace {

using base::cat;
namespace view = policy::view;

/// Empty unless the change gives the setting a new value.
std::string new_value(const ObjectChange& change, std::string_view name) {
  for (const SettingChange& setting : change.settings) {
    if (setting.name == name) return setting.after.value_or("");
  }
  return "";
}

bool is_active_on(const view::Resource& resource, std::string_view node) {
  return std::any_of(resource.nodes.begin(), resource.nodes.end(), [&](const std::string& name) {
    return base::equal_ignoring_case(name, node);
  });
}

std::set<std::string_view> resources_in_bundles(const view::View& state) {
  std::set<std::string_view> ids;
  for (const view::Resource& resource : state.resources) {
    if (resource.parent && state.resources[*resource.parent].kind == model::ResourceKind::kBundle) {
      ids.insert(resource.configured_id);
    }
  }
  return ids;
}

/// False for the agents that are no programs: units, fence plugins and remote connections.
bool is_missing(const std::string& name) {
  const auto agent = ocf::parse_agent_name(name);
  if (!agent || name == "ocf:pacemaker:remote") return false;
  if (agent->standard == "stonith" && !agent->type.starts_with("fence_")) return false;
  const auto path = ocf::agent_path(*agent);
  return path && ::access(path->c_str(), F_OK) != 0 && errno == ENOENT;
}

void warn_of_missing_agents(const Preview& preview, Warnings& warnings) {
  const std::set<std::string_view> contained = resources_in_bundles(preview.prediction.after);
  for (const ObjectChange& change : preview.changes) {
    const std::string agent = new_value(change, "agent");
    if (agent.empty() || contained.contains(change.id) || !is_missing(agent)) continue;
    warnings.push_back(cat("The agent ", agent, " of ", change.id,
                           " is not installed on this machine. A node that lacks it cannot start "
                           "or stop the resource, and can be fenced for that."));
  }
}

void warn_of_unknown_nodes(const Preview& preview, Warnings& warnings) {
  const std::vector<view::Node>& nodes = preview.prediction.after.nodes;
  if (nodes.empty()) return;
  for (const ObjectChange& change : preview.changes) {
    const std::string name = change.type == "rsc_location" ? new_value(change, "node") : "";
    const auto is_named = [&](const view::Node& node) {
      return base::equal_ignoring_case(node.name, name);
    };
    if (name.empty() || std::any_of(nodes.begin(), nodes.end(), is_named)) continue;
    warnings.push_back(cat("The constraint ", change.id, " names the unknown node ", name,
                           ", so it has no effect."));
  }
}

void warn_of_postponed_effects(const Preview& preview, Warnings& warnings) {
  std::set<std::string_view> unmanaged;
  for (const view::Resource& resource : preview.prediction.after.resources) {
    if (!resource.managed && !resource.nodes.empty()) unmanaged.insert(resource.configured_id);
  }
  const auto needs_restart = [](const SettingChange& setting) {
    return setting.name == "agent" || setting.name.starts_with("parameter ");
  };
  for (const ObjectChange& change : preview.changes) {
    if (change.type != "primitive" || !unmanaged.contains(change.id)) continue;
    if (change.kind == ObjectChange::Kind::kRemoved) {
      warnings.push_back(cat(change.id, " is not managed, so it keeps running after its removal."));
    } else if (std::any_of(change.settings.begin(), change.settings.end(), needs_restart)) {
      warnings.push_back(cat(change.id,
                             " is not managed now. The change can restart it when the cluster "
                             "manages it again."));
    }
  }
}

/// The cluster does nothing when such a switch turns, so the plan would not show the direction.
void tell_reverted_switches(const Preview& preview, Warnings& warnings) {
  for (const ObjectChange& change : preview.changes) {
    for (const SettingChange& setting : change.settings) {
      const std::string name = setting.name.substr(0, setting.name.find(" (in "));
      const bool is_cluster = name == "maintenance-mode";
      if (!is_cluster && name != "meta maintenance" && name != "attribute maintenance" &&
          name != "attribute standby")
        continue;
      const bool is_on = base::parse_bool(setting.after.value_or("")).value_or(false);
      if (name.ends_with("standby")) {
        warnings.push_back(cat(is_on ? "This drains " : "This resumes ", change.id, " again."));
        continue;
      }
      warnings.push_back(cat("This turns maintenance", is_on ? " on" : " off", " again for ",
                             is_cluster ? "the cluster" : change.id, "."));
    }
  }
}

void warn_of_missed_aims(const view::View& after, const ChangeRequest& change, Warnings& warnings) {
  for (const auto& move : change.moves) {
    const auto has_arrived = [&](const view::Resource& resource) {
      return resource.configured_id == move.first && is_active_on(resource, move.second);
    };
    if (std::any_of(after.resources.begin(), after.resources.end(), has_arrived)) continue;
    warnings.push_back(cat(move.first, " would not run on ", move.second,
                           ". For the reason, run systole explain ", move.first, " ", move.second,
                           "."));
  }
  for (const std::string& node : change.standby_nodes) {
    std::vector<std::string> staying;
    for (const view::Resource& resource : after.resources) {
      if (resource.agent && is_active_on(resource, node)) staying.push_back(resource.configured_id);
    }
    if (staying.empty()) continue;
    warnings.push_back(
        cat(base::join(staying, ", "), " would stay on ", node, " although it is drained."));
  }
}

}  // namespace

Warnings find_pitfalls(const Preview& preview, const ChangeRequest& change) {
  Warnings warnings;
  if (!change.revert.empty()) tell_reverted_switches(preview, warnings);
  warn_of_missing_agents(preview, warnings);
  warn_of_unknown_nodes(preview, warnings);
  warn_of_postponed_effects(preview, warnings);
  warn_of_missed_aims(preview.prediction.after, change, warnings);
  return warnings;
}

}  // namespace systole::crmd::change
