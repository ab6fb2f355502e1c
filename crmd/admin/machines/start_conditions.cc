#include "crmd/admin/machines/start_conditions.h"

#include <algorithm>

#include "crmd/admin/machines/machine.h"
#include "crmd/admin/machines/runner.h"
#include "lib/cib/group_mounts.h"
#include "lib/model/start_condition.h"
#include "lib/ocf/unit_name.h"

namespace systole::crmd::machines {
namespace {

using model::kOwnersLine;

struct StartCondition {
  UnitNames owners;  ///< the permit of any of these lets the unit start
  UnitNames timers;  ///< whose job it is
};

std::string condition_path(const std::string& unit) {
  return base::cat(model::kAdministratorsUnits, "/", unit, ".d/", model::kConditionDropIn);
}

std::string joined_names(const UnitNames& names, std::string_view separator) {
  return base::join(std::vector(names.begin(), names.end()), separator);
}

/// It is one condition, because a unit's own alternatives (those with '|') would join ours.
std::string condition_text(std::string unit, const StartCondition& condition) {
  std::string names = joined_names(condition.owners, ",");
  std::ranges::replace(names, '\\', '?');
  std::ranges::replace(unit, '\\', '?');
  if (condition.owners.size() > 1) names = base::cat("{", names, "}");
  std::vector<std::string> folders;
  for (const std::string_view folder :
       {model::kClaimPermits, model::kMaintenancePermits, model::kSparePermits}) {
    folders.emplace_back(folder.substr(1));
  }
  std::string text = base::cat(
      "# Systole wrote this file, so that the unit starts only where the cluster runs it.\n",
      "# To start it by hand, use 'systole maintenance on', or see admin/outage.md in the "
      "manual.\n",
      kOwnersLine, joined_names(condition.owners, " "), "\n[Unit]\n",
      "Description=%N (starts only where the cluster runs it; see systole status)\n",
      "ConditionPathExistsGlob=/{{", base::join(folders, ","), "}/", model::kPermitPrefix, names,
      ",run/systemd/system/", names, ".d/", model::kStartDropIn, ",",
      model::permit_path(model::kLastingPermits.substr(1), unit), "}\n");
  if (!condition.timers.empty())
    text += base::cat("StopPropagatedFrom=", joined_names(condition.timers, " "), "\n");
  return text;
}

void collect_unit_resources(xml::Element element, std::vector<xml::Element>& found) {
  if (element.is("primitive") && element.attribute("class") == "systemd") found.push_back(element);
  if (!element.is("configuration") && !element.is("resources") && !element.is("group")) return;
  for (const xml::Element child : element.children()) collect_unit_resources(child, found);
}

std::string unit_of_resource(xml::Element primitive) {
  return ocf::unit_name(primitive.attribute_or("type", ""));
}

using ConditionAction = std::function<base::Result<void>()>;

ConditionAction in_turn(ConditionAction first, ConditionAction second) {
  return [first = std::move(first), second = std::move(second)] {
    const base::Result<void> done = first();
    return done ? second() : done;
  };
}

}  // namespace

UnitNames conditionable_units(xml::Element element) {
  std::vector<xml::Element> resources;
  collect_unit_resources(element, resources);
  UnitNames units;
  for (const xml::Element each : resources) units.insert(unit_of_resource(each));
  units.erase("");
  return units;
}

UnitNames parts_pulled_in(UnitSurvey& survey, const std::string& name, UnitNames own) {
  UnitNames parts;
  for (std::vector<std::string> open{name}; !open.empty();) {
    const Unit& unit = survey.show(open.back());
    open.pop_back();
    own.merge(unit.related("TriggeredBy ConsistsOf BoundBy"));
    for (const std::string& needed : unit.related("Wants Requires BindsTo")) {
      if (own.contains(needed) && parts.insert(needed).second) open.push_back(needed);
    }
  }
  return parts;
}

StartConditions plan_conditions(UnitSurvey& survey, xml::Element configuration,
                                const UnitNames& units) {
  std::vector<xml::Element> resources;
  collect_unit_resources(configuration, resources);
  const UnitNames all = conditionable_units(configuration);
  UnitNames mounts;
  for (const std::string& directory : cib::exclusive_mounts(configuration))
    mounts.insert(ocf::mount_unit(directory));
  std::map<std::string, StartCondition> conditions;
  for (const xml::Element resource : resources) {
    const std::string name = unit_of_resource(resource);
    if (units.empty() || name.empty()) continue;
    const Unit& unit = survey.show(name);
    conditions[name].owners.insert(name);
    for (const std::string& job : unit.related("Triggers")) {
      conditions[job].owners.insert(name);
      if (name.ends_with(".timer")) conditions[job].timers.insert(name);
    }
    // A skipped unit still pulls these in. It must also be able to when the cluster starts it.
    UnitNames own = mounts;
    if (resource.parent().is("group")) own.merge(conditionable_units(resource.parent()));
    for (const std::string& part : parts_pulled_in(survey, name, std::move(own)))
      conditions[part].owners.insert(name);
    for (const std::string& trigger : unit.related("TriggeredBy")) {
      if (!all.contains(trigger)) conditions[trigger].owners.insert(name);
    }
  }
  StartConditions texts;
  for (const auto& [name, condition] : conditions) {
    const auto is_wanted = [&](const std::string& owner) { return units.contains(owner); };
    if (std::ranges::any_of(condition.owners, is_wanted))
      texts.emplace(name, condition_text(name, condition));
  }
  return texts;
}

base::Result<StartConditions> missing_conditions(Machine& node, xml::Element configuration,
                                                 const UnitNames& units) {
  UnitSurvey survey(node, {});
  StartConditions missing;
  for (const auto& [unit, text] : plan_conditions(survey, configuration, units)) {
    const auto present = node.read(condition_path(unit));
    if (!present) return present.error();
    // A machine without systemd shows no unit at all.
    const Unit& shown = survey.show(unit);
    if (shown.id().empty()) continue;
    // An interrupted run may have written the file without reloading systemd.
    const bool is_unread = shown.value("LoadState") == "loaded" && !has_condition(shown);
    if (*present != text || is_unread) missing.emplace(unit, text);
  }
  return missing;
}

Steps condition_steps(Machine& node, const StartConditions& conditions,
                      const UnitNames& unmanaged) {
  const auto is_unmanaged = [&](std::string_view owner) {
    return unmanaged.contains(std::string(owner));
  };
  Steps steps;
  for (const auto& [unit, text] : conditions) {
    Step condition =
        write_step(base::cat("Adding a start condition to ", unit, " on ", node.name(), "."), node,
                   {condition_path(unit)}, text, {{"systemctl", "daemon-reload"}});
    condition.is_done = nullptr;
    if (std::ranges::all_of(model::condition_owners(text), is_unmanaged)) {
      const Step permit =
          write_step("", node, {model::permit_path(model::kLastingPermits, unit)}, "");
      condition.run = in_turn(permit.run, condition.run);
      condition.take_back = in_turn(condition.take_back, permit.take_back);
    }
    steps.push_back(std::move(condition));
  }
  return steps;
}

UnitNames units_with_condition(Machine& node, xml::Element configuration) {
  UnitNames units = conditionable_units(configuration);
  std::erase_if(units, [&](const std::string& unit) {
    return !node.read(condition_path(unit)).value_or(std::nullopt);
  });
  return units;
}

base::Result<void> complete_conditions(Machine& node, xml::Element configuration, Runner& runner) {
  const auto missing =
      missing_conditions(node, configuration, units_with_condition(node, configuration));
  return missing ? runner.run(condition_steps(node, *missing, {})) : missing.error();
}

base::Result<void> remove_conditions(Machine& node, const UnitNames& managed, Runner& runner) {
  const auto found =
      node.attempt({{"grep", "-r", base::cat("--include=", model::kConditionDropIn),
                     base::cat("^", kOwnersLine), std::string(model::kAdministratorsUnits)}});
  if (!found) return found.error();
  Steps steps;
  for (const std::string_view line : base::split(found->out, "\n")) {
    const std::size_t end = line.find(base::cat(":", kOwnersLine));
    if (end == std::string_view::npos) continue;
    const auto is_managed = [&](std::string_view owner) {
      return managed.contains(std::string(owner));
    };
    if (std::ranges::any_of(model::condition_owners(line), is_managed)) continue;
    const std::string path(line.substr(0, end));
    steps.push_back({.description = base::cat("Removing ", path, " on ", node.name(), "."),
                     .run = [&node, path] {
                       const auto removed = node.execute({{"rm", "-f", "--", path}});
                       return removed ? node.execute({{"systemctl", "daemon-reload"}}) : removed;
                     }});
  }
  return runner.run(steps);
}

bool has_condition(const Unit& unit) {
  return unit.value("DropInPaths").find(model::kConditionDropIn) != std::string::npos;
}

}  // namespace systole::crmd::machines
