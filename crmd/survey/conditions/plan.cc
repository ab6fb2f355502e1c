#include "crmd/survey/conditions/plan.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/model/start_condition.h"

namespace systole::observer {
namespace {

struct StartCondition {
  UnitNames owners;  ///< the permit of any of these lets the unit start
  UnitNames timers;  ///< whose job it is
};

std::string joined_names(const UnitNames& names, std::string_view separator) {
  return base::join(std::vector(names.begin(), names.end()), separator);
}

/// It is one condition, because a unit's own alternatives (those with '|') would join ours.
ConditionFiles condition_files(std::string unit, const StartCondition& condition) {
  std::string names = joined_names(condition.owners, ",");
  std::ranges::replace(names, '\\', '?');
  std::ranges::replace(unit, '\\', '?');
  if (condition.owners.size() > 1) names = base::cat("{", names, "}");
  std::vector<std::string> folders;
  for (const std::string_view folder :
       {model::kClaimPermits, model::kMaintenancePermits, model::kSparePermits}) {
    folders.emplace_back(folder.substr(1));
  }
  const std::string line =
      base::cat("ConditionPathExistsGlob=/{{", base::join(folders, ","), "}/", model::kPermitPrefix,
                names, ",run/systemd/system/", names, ".d/", model::kStartDropIn, ",",
                model::permit_path(model::kLastingPermits.substr(1), unit), "}\n");
  std::string first = base::cat(
      "# Systole wrote this file, so that the unit starts only where the cluster runs it.\n",
      "# To start it by hand, use 'systole maintenance on', or see admin/outage.md in the "
      "manual.\n",
      model::kOwnersLine, joined_names(condition.owners, " "), "\n[Unit]\n",
      "Description=%N (starts only where the cluster runs it; see systole status)\n", line);
  if (!condition.timers.empty())
    first += base::cat("StopPropagatedFrom=", joined_names(condition.timers, " "), "\n");
  return {first,
          base::cat("# Systole repeats the start condition here, because other drop-ins can reset "
                    "it.\n[Unit]\n",
                    line)};
}

/// What a start of the unit pulls in even if it is skipped: its triggers, the units that stop with
/// it, and those among `own`.
UnitNames parts_pulled_in(const ShowUnit& show, const std::string& name, UnitNames own) {
  UnitNames parts;
  for (std::vector<std::string> open{name}; !open.empty();) {
    const Unit& unit = show(open.back());
    open.pop_back();
    own.merge(unit.related("TriggeredBy ConsistsOf BoundBy"));
    for (const std::string& needed : unit.related("Wants Requires BindsTo")) {
      if (own.contains(needed) && parts.insert(needed).second) open.push_back(needed);
    }
  }
  return parts;
}

/// The cluster's mounts, and the units of the resource's group.
UnitNames units_beside(const UnitList& list, const ListedUnit& resource) {
  UnitNames units;
  for (const ListedUnit& each : list) {
    if (each.kind == ListedUnit::Kind::kMount ||
        (!each.group.empty() && each.group == resource.group))
      units.insert(each.unit);
  }
  return units;
}

bool is_resource_unit(const UnitList& list, const std::string& unit) {
  return std::ranges::any_of(list, [&](const ListedUnit& each) {
    return each.unit == unit && each.kind != ListedUnit::Kind::kMount;
  });
}

}  // namespace

std::string condition_path(const std::string& unit) {
  return base::cat(model::kAdministratorsUnits, "/", unit, ".d/", model::kConditionDropIn);
}

std::string last_condition_path(const std::string& unit) {
  return base::cat(model::kControlledUnits, "/", unit, ".d/", model::kLastConditionDropIn);
}

std::string triggers_path(const std::string& unit) {
  return base::cat(model::kControlledUnits, "/", unit, ".d/", model::kTriggersDropIn);
}

StartConditions plan_conditions(const ShowUnit& show, const UnitList& list,
                                const UnitNames& units) {
  std::map<std::string, StartCondition> conditions;
  for (const ListedUnit& resource : list) {
    const std::string& name = resource.unit;
    if (units.empty() || !resource.can_have_condition() || is_needed_by_cluster(name)) continue;
    const Unit& unit = show(name);
    conditions[name].owners.insert(name);
    for (const std::string& job : unit.related("Triggers")) {
      conditions[job].owners.insert(name);
      if (name.ends_with(".timer")) conditions[job].timers.insert(name);
    }
    // A skipped unit still pulls these in. It must also be able to when the cluster starts it.
    for (const std::string& part : parts_pulled_in(show, name, units_beside(list, resource)))
      conditions[part].owners.insert(name);
    for (const std::string& trigger : unit.related("TriggeredBy")) {
      if (!is_resource_unit(list, trigger)) conditions[trigger].owners.insert(name);
    }
  }
  StartConditions files;
  for (const auto& [name, condition] : conditions) {
    const auto is_wanted = [&](const std::string& owner) { return units.contains(owner); };
    if (std::ranges::any_of(condition.owners, is_wanted) && !is_needed_by_cluster(name))
      files.emplace(name, condition_files(name, condition));
  }
  return files;
}

std::string triggers_text(const ShowUnit& show, const UnitList& list, const std::string& unit) {
  const auto is_target = [](const std::string& name) { return name.ends_with(".target"); };
  UnitNames triggers = show(unit).related("TriggeredBy");
  std::erase_if(triggers, [&](const std::string& trigger) {
    return is_resource_unit(list, trigger) ||
           std::ranges::none_of(show(trigger).related("WantedBy RequiredBy"), is_target);
  });
  if (triggers.empty()) return "";
  const std::string names = joined_names(triggers, " ");
  return base::cat(
      "# Systole wrote this file, so that the triggers follow the unit.\n[Unit]\nWants=", names,
      "\nPropagatesStopTo=", names, "\n");
}

}  // namespace systole::observer
