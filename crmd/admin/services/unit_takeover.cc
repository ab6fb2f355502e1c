#include "crmd/admin/services/unit_takeover.h"

#include <algorithm>

#include "crmd/admin/machines/init_script.h"
#include "crmd/admin/machines/managed_units.h"
#include "crmd/admin/machines/start_conditions.h"
#include "crmd/admin/services/stopping.h"
#include "lib/base/strings.h"
#include "lib/cib/group_mounts.h"

namespace systole::crmd::services {
namespace {

/// `systemctl disable` removes only the links in /etc, and succeeds even if others remain.
void verify_after(machines::Step& step, machines::Machine& node, machines::UnitNames disabled,
                  machines::UnitNames managed) {
  step.run = [run = step.run, &node, disabled = std::move(disabled),
              managed = std::move(managed)]() -> base::Result<void> {
    if (auto done = run(); !done) return done;
    machines::UnitSurvey survey(node, managed);
    for (const std::string& unit : disabled) {
      if (!survey.starts_at_boot(unit)) continue;
      return {
          base::Errc::kExists,
          base::cat(node.name(), " still starts ", unit,
                    " at boot, although it is disabled; see systemctl list-dependencies --reverse ",
                    unit)};
    }
    return {};
  };
}

/// The cluster would not start the unit again before the maintenance of its service ends.
bool is_adopted(const Takeover& takeover, const std::string& unit, const std::string& node) {
  const policy::view::View& view = takeover.preview.prediction.before;
  return std::ranges::any_of(takeover.candidates, [&](const Candidate& each) {
    const std::string_view service = each.primitive.parent().id();
    if (!machines::units_of_agent(each.member.agent).contains(unit) ||
        !is_in_maintenance(view, service))
      return false;
    const auto& nodes =
        std::ranges::find(view.resources, service, &policy::view::Resource::id)->nodes;
    return nodes.empty() || std::ranges::count(nodes, node) > 0;
  });
}

bool has_trigger(const machines::UnitReport& report) {
  return std::ranges::count(report.starters, machines::Starter::Kind::kTrigger,
                            &machines::Starter::kind) > 0;
}

}  // namespace

void plan_disabling(const Takeover& takeover, machines::Machine& node, const UnitReports& units) {
  Work& work = takeover.work;
  const machines::UnitNames managed = machines::managed_units(takeover.preview.cib.root());
  machines::UnitNames disabled;
  std::vector<std::string> stopped;
  const auto add = [&](const std::string& unit, bool stops) {
    if (!disabled.insert(unit).second) return;
    if (stops) stopped.push_back(unit);
    work.steps[Phase::kPreparation].push_back(machines::disable_step(node, unit));
    work.announcements.push_back(base::cat(unit, stops ? " is stopped and" : " is", " disabled on ",
                                           node.name(), " first."));
  };
  const auto may_stop = [&](const std::string& name) {
    const bool stays = managed.contains(name) || is_adopted(takeover, name, node.name());
    return units.contains(name) && (!stays || !units.at(name).unit.is_active());
  };
  bool interrupts = false;
  for (const auto& [name, report] : units) {
    const bool stops = may_stop(name) && report.unit.is_active();
    for (const machines::Starter& starter : report.starters) {
      if (starter.kind == machines::Starter::Kind::kDependent) continue;
      // An umbrella that stays active would start the service at the next upgrade of its package.
      add(starter.unit, may_stop(name) && std::ranges::all_of(starter.parts, may_stop));
    }
    if (stops || machines::is_enabled_unit_or_script(report.unit)) add(name, stops);
    // A trigger can start the unit at any time until it is stopped itself.
    if (!stops && !managed.contains(name) && has_trigger(report)) stopped.push_back(name);
    if (stops) work.stopped.push_back(base::cat(name, " on ", node.name()));
    interrupts = interrupts || stops;
  }
  if (!disabled.empty() && work.objections.empty() && !takeover.is_forced) {
    verify_after(work.steps[Phase::kPreparation].back(), node, disabled,
                 machines::managed_units(takeover.preview.configuration.root()));
  }
  if (!stopped.empty())
    work.steps[interrupts ? Phase::kInterruption : Phase::kPreparation].push_back(
        machines::stop_step(node, stopped));
}

base::Result<void> plan_start_conditions(const Takeover& takeover, machines::Machine& node) {
  const xml::Element after = takeover.preview.configuration.root();
  machines::UnitNames names;
  machines::UnitNames newcomers;
  for (const Candidate& each : takeover.candidates) {
    if (each.runs_on(node)) names.merge(machines::units_of_agent(each.member.agent));
    if (!each.is_managed) newcomers.merge(machines::units_of_agent(each.member.agent));
  }
  if (cib::exclusive_mounts(after) !=
      cib::exclusive_mounts(takeover.preview.cib.root().first_child("configuration")))
    names.merge(machines::units_with_condition(node, after));
  const auto conditions = machines::missing_conditions(node, after, names);
  if (!conditions) return conditions.error();
  machines::append(takeover.work.steps[Phase::kPreparation],
                   machines::condition_steps(node, *conditions, newcomers));
  if (takeover.preview.changes.empty() && !conditions->empty())
    takeover.work.announcements.push_back(
        base::cat("The units get their start conditions on ", node.name(), "."));
  return {};
}

}  // namespace systole::crmd::services
