#include "crmd/admin/services/stopping.h"

#include <algorithm>

#include "crmd/admin/change/temporary.h"
#include "crmd/admin/services/optional_members.h"
#include "crmd/admin/services/relations.h"
#include "crmd/admin/services/service_index.h"
#include "lib/base/strings.h"
#include "lib/model/deleted_resource.h"
#include "lib/model/scalars.h"

namespace systole::crmd::services {
namespace {

/// A copy of the service's data can take days.
constexpr std::chrono::days kLongestStop{7};

bool is_member(xml::Element configuration, const std::string& id) {
  const auto resource = change::find_resource(configuration, id);
  return resource && resource->parent().is("group");
}

/// Other addresses and checks can go without an order, and without a restart of the members after
/// them.
bool needs_ordered_stop(const Member& member, xml::Element after) {
  if (member.is_companion || member.is(model::AgentRole::kCheck)) return false;
  return !member.is(model::AgentRole::kAddress) || !check_unclaimed(after, member);
}

/// Whether its stop needs a setting that is deleted with it.
bool needs_own_settings(xml::Element configuration, const std::string& id) {
  const auto resource = change::find_resource(configuration, id);
  if (resource && is_optional(read_member(*resource))) return true;
  return resource && std::ranges::any_of(change::elements_in(*resource), [](xml::Element each) {
           return each.is("op") && each.attribute("name") == "stop" &&
                  model::read_interval_ms(each.attribute_or("timeout", "")).value_or(0) >
                      model::kDeletedStopTimeout.count();
         });
}

std::vector<std::string> members_to_stop_first(const std::vector<Difference>& differences,
                                               const change::Preview& preview) {
  const xml::Element after = preview.configuration.root();
  std::vector<std::string> ids;
  for (const Difference& each : differences) {
    for (const Member& member : each.before.members) {
      if (each.is_removal() || each.after.existing(member.id) != nullptr) continue;
      if (is_active_in(preview.prediction.before, member.id) && needs_ordered_stop(member, after) &&
          !is_in_maintenance(preview.prediction.before, each.before.name))
        ids.push_back(member.id);
    }
  }
  // If the cluster does nothing else, there is no order to keep.
  const auto is_independent = [&](const prediction::Step& step) {
    const auto resource = change::find_resource(after, step.configured_id);
    return step.configured_id == ids.front() ||
           (resource && read_member(*resource).is(model::AgentRole::kCheck));
  };
  if (ids.size() == 1 && std::ranges::all_of(preview.prediction.steps, is_independent) &&
      !needs_own_settings(preview.cib.root().first_child("configuration"), ids.front()))
    ids.clear();
  return ids;
}

void restore_roles(xml::Element configuration, xml::Element earlier) {
  for (const xml::Element old : change::elements_in(earlier)) {
    const auto now = change::find_resource(configuration, old.id());
    const auto role = change::value_of(old, change::kMeta, "target-role");
    if (now && role) change::set_value(*now, change::kMeta, "target-role", *role);
    if (now && !role) change::remove_value(*now, change::kMeta, "target-role");
  }
}

}  // namespace

bool is_active_in(const policy::view::View& view, const std::string& id) {
  return std::ranges::any_of(view.resources, [&](const policy::view::Resource& each) {
    return each.id == id && !each.nodes.empty();
  });
}

bool is_in_maintenance(const policy::view::View& view, std::string_view id) {
  return std::ranges::any_of(view.resources, [&](const policy::view::Resource& each) {
    return each.id == id && (each.maintenance || view.cluster.maintenance);
  });
}

change::ChangeRequest stopping(std::vector<std::string> ids, std::vector<Difference> differences) {
  return {.edit = [ids = std::move(ids),
                   differences = std::move(differences)](xml::Element configuration) {
    std::vector<std::string> services;
    for (const std::string& id : ids) {
      if (!is_member(configuration, id)) {
        services.push_back(id);
      } else if (auto done = change::set_temporary(kLongestStop, id, {{.is_ban = true}})
                                 .edit(configuration);
                 !done) {
        return done;
      }
    }
    ServiceIndex index(configuration);
    for (const std::string& id : services) {
      const auto disable = [&](xml::Element excerpt) {
        std::ranges::for_each(resources_of(excerpt, id), change::disable_resource);
        return base::Result<void>();
      };
      if (auto done = index.edit(id, {}, disable); !done) return done;
    }
    for (const Difference& each : differences) {
      // The preference stays, so that no service moves twice.
      Relations kept = each.after.relations;
      kept.prefer = each.before.relations.prefer;
      if (!each.is_removal())
        drop_relations(configuration, each.before.name, each.before.relations, kept);
    }
    return base::Result<void>();
  }};
}

std::string leading_resource(xml::Element configuration, const std::string& service) {
  for (const xml::Element each : resources_of(configuration, service)) {
    if (each.id() != service && is_promotable(each)) return std::string(each.id());
  }
  return service;
}

base::Result<void> keep_on_node(xml::Element configuration, const std::string& service,
                                const std::string& node, base::Milliseconds timeout) {
  const std::string resource = leading_resource(configuration, service);
  const change::TemporaryLocation only_there{
      .node = node, .promoted_role = resource != service, .bans_others = true};
  return change::set_temporary(timeout, resource, only_there).edit(configuration);
}

void object_to_running(const change::Preview& stopped, const std::string& service,
                       change::Preview& shown) {
  if (is_active_in(stopped.prediction.after, service))
    shown.objections.push_back(base::cat(service, " would keep running, outside of the cluster"));
}

base::Result<std::vector<std::string>> review_early_stops(
    const std::vector<Difference>& differences, change::Preview& preview) {
  std::vector<std::string> ids;
  for (const Difference& each : differences) {
    if (each.is_removal()) ids.push_back(each.before.name);
  }
  if (!ids.empty()) {
    const auto stopped = change::make_preview({stopping(ids, differences), preview.source});
    if (!stopped) return stopped.error();
    change::object_to_outages(stopped->prediction, preview);
    for (const std::string& name : ids) object_to_running(*stopped, name, preview);
  }
  for (const std::string& id : members_to_stop_first(differences, preview)) {
    preview.warnings.push_back(base::cat(id,
                                         " is stopped first. The members and services that start "
                                         "after it are down until the change is complete."));
    ids.push_back(id);
  }
  preview.has_work = preview.has_work || !ids.empty();
  return ids;
}

machines::Step early_stop_step(change::Application& application,
                               const std::vector<std::string>& ids,
                               const std::vector<Difference>& differences, xml::Element before) {
  const auto run = [&application](const change::ChangeRequest& request) -> base::Result<void> {
    const auto settled = application.commit(request);
    if (!settled) return settled.error();
    if (!*settled)
      return {base::Errc::kBusy, "the cluster did not act as predicted; see systole status"};
    return {};
  };
  const auto restore = [ids, differences, before](xml::Element configuration) {
    for (const std::string& id : ids) {
      change::remove_temporary(configuration, id);
      for (const xml::Element earlier : resources_of(before, id))
        restore_roles(configuration, earlier);
    }
    base::Result<void> done;
    for (const Difference& each : differences) {
      // A service that is being renamed does not have its new name yet.
      if (done && change::find_resource(before, each.before.name))
        done = put_relations(configuration, each.before.name, each.before.relations);
    }
    return done;
  };
  return {.description = base::cat("Stopping ", base::join(ids, ", "), "."),
          .run = [run, request = stopping(ids, differences)] { return run(request); },
          .take_back = [run, restore] { return run({.edit = restore}); }};
}

}  // namespace systole::crmd::services
