#include "agents/tester/operation.h"

#include <algorithm>
#include <string_view>

#include "lib/base/strings.h"
#include "lib/model/snapshot.h"

namespace systole::tester {
namespace {

/// The cluster's timeout for an operation that has none configured.
constexpr base::Milliseconds kDefaultTimeout{20000};
constexpr base::Milliseconds kDefaultInterval{10000};

bool is_promoted_role(std::string_view role) {
  return base::equal_ignoring_case(role, "Promoted") || base::equal_ignoring_case(role, "Master");
}

/// The advertised action whose role and depth match best. An agent may list monitor several times.
ocf::ActionMetadata advertised(const Request& request, const ocf::Metadata& metadata) {
  ocf::ActionMetadata best;
  int best_score = -1;
  for (const ocf::ActionMetadata& each : metadata.actions) {
    if (each.name != request.action) continue;
    const bool same_depth = (each.depth == "0" ? "" : each.depth) == request.depth;
    const bool same_role = is_promoted_role(each.role) == (request.role == Role::kPromoted);
    const int score = (same_depth ? 2 : 0) + (same_role ? 1 : 0);
    if (score <= best_score) continue;
    best = each;
    best_score = score;
  }
  return best;
}

base::Milliseconds positive_or(std::optional<base::Milliseconds> time,
                               base::Milliseconds fallback) {
  return time && time->count() > 0 ? *time : fallback;
}

void add_clone_meta(NamedValues& meta, ResourceKind kind, bool notify) {
  meta.insert({{"clone", "0"},
               {"clone_max", "1"},
               {"clone_node_max", "1"},
               {"globally_unique", "false"},
               {"notify", notify ? "true" : "false"}});
  if (kind != ResourceKind::kPromotable) return;
  meta.insert({{"promotable", "true"},
               {"promoted_max", "1"},
               {"promoted_node_max", "1"},
               {"master_max", "1"},
               {"master_node_max", "1"}});
}

/// The lists describe the state before the transition, in a post-notification too. The cluster
/// passes an empty list as one space.
void add_notify_lists(NamedValues& meta, const Transition& transition, ResourceKind kind,
                      const std::string& instance, const std::string& node) {
  const auto list = [&](std::string_view name, bool listed) {
    meta[base::cat("notify_", name, "_resource")] = listed ? instance : " ";
    meta[base::cat("notify_", name, "_uname")] = listed ? node : " ";
  };
  for (const char* action : {"start", "stop", "promote", "demote"}) {
    list(action, transition.action == action);
  }
  const bool unpromoted = kind == ResourceKind::kPromotable && transition.before == Role::kStarted;
  list("active", transition.before != Role::kStopped);
  list("promoted", transition.before == Role::kPromoted);
  list("master", transition.before == Role::kPromoted);
  list("unpromoted", unpromoted);
  list("slave", unpromoted);
  meta["notify_inactive_resource"] = transition.before == Role::kStopped ? instance : " ";
  meta["notify_available_uname"] = node;
  meta["notify_all_uname"] = node;
}

void add_notify_meta(NamedValues& meta, const std::string& type, const std::string& action) {
  meta["notify_type"] = type;
  meta["notify_operation"] = action;
  meta["notify_key_type"] = type;
  meta["notify_key_operation"] = action;
}

void add_monitor_meta(NamedValues& meta, const Request& request, ResourceKind kind) {
  if (request.role == Role::kStopped) meta["op_target_rc"] = "7";
  if (request.role == Role::kPromoted) meta["op_target_rc"] = "8";
  if (!request.recurring) return;
  meta["name"] = "monitor";
  if (kind == ResourceKind::kPromotable) {
    meta["role"] = request.role == Role::kPromoted ? "Promoted" : "Unpromoted";
  }
}

NamedValues instance_parameters(const Request& request, const Settings& settings) {
  NamedValues parameters = settings.parameters;
  for (const auto& [name, value] : request.changed) {
    parameters.erase(name);
    if (value) parameters[name] = *value;
  }
  if (!request.depth.empty()) parameters["OCF_CHECK_LEVEL"] = request.depth;
  parameters["crm_feature_set"] = model::kFeatureSet;
  return parameters;
}

}  // namespace

ResourceKind resource_kind(const Settings& settings, const ocf::Metadata& metadata) {
  return settings.kind.value_or(metadata.action("promote") != nullptr ? ResourceKind::kPromotable
                                                                      : ResourceKind::kPrimitive);
}

bool gets_notifications(const Settings& settings, const ocf::Metadata& metadata) {
  if (resource_kind(settings, metadata) == ResourceKind::kPrimitive) return false;
  const auto chosen = settings.meta.find("notify");
  if (chosen != settings.meta.end()) return base::parse_bool(chosen->second).value_or(false);
  return metadata.action("notify") != nullptr;
}

executor::Operation make_operation(const Request& request, const Settings& settings,
                                   const ocf::Metadata& metadata, const std::string& node) {
  const ocf::ActionMetadata action = advertised(request, metadata);
  const ResourceKind kind = resource_kind(settings, metadata);
  executor::Operation operation{
      .resource = settings.resource,
      .action = request.action,
      .timeout = settings.timeout.value_or(positive_or(action.timeout, kDefaultTimeout))};

  NamedValues meta;
  if (kind != ResourceKind::kPrimitive) {
    add_clone_meta(meta, kind, gets_notifications(settings, metadata));
  }
  for (const auto& [name, value] : settings.meta) {
    std::string variable = name;
    std::replace(variable.begin(), variable.end(), '-', '_');
    meta[variable] = value;
  }
  meta["on_node"] = node;
  meta["on_node_uuid"] = "1";
  meta["timeout"] = base::cat(operation.timeout.count());
  if (request.action == "monitor") add_monitor_meta(meta, request, kind);
  if (request.recurring) {
    operation.interval = positive_or(action.interval, kDefaultInterval);
    meta["interval"] = base::cat(operation.interval.count());
  }
  if (request.transition) {
    add_notify_lists(meta, *request.transition, kind, settings.resource + ":0", node);
    if (!request.notify_type.empty()) {
      add_notify_meta(meta, request.notify_type, request.transition->action);
    }
  }

  for (const auto& [name, value] : instance_parameters(request, settings)) {
    operation.parameters.push_back({name, value});
  }
  for (const auto& [name, value] : meta) {
    operation.parameters.push_back({"CRM_meta_" + name, value});
  }
  return operation;
}

}  // namespace systole::tester
