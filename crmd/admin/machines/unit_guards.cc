#include "crmd/admin/machines/unit_guards.h"

#include <algorithm>

#include "crmd/admin/machines/machine.h"
#include "crmd/admin/machines/runner.h"
#include "lib/cib/group_mounts.h"
#include "lib/model/unit_guard.h"
#include "lib/ocf/unit_name.h"

namespace systole::crmd::machines {
namespace {

using model::kOwnersLine;

struct Guard {
  UnitNames owners;  ///< the permit of any of these lets the unit start
  UnitNames timers;  ///< whose job it is
};

std::string guard_path(const std::string& unit) {
  return base::cat(model::kAdministratorsUnits, "/", unit, ".d/", model::kGuardDropIn);
}

std::string joined_names(const UnitNames& names, std::string_view separator) {
  return base::join(std::vector(names.begin(), names.end()), separator);
}

/// It is one condition, because a unit's own alternatives (those with '|') would join ours.
std::string guard_text(std::string unit, const Guard& guard) {
  std::string names = joined_names(guard.owners, ",");
  std::ranges::replace(names, '\\', '?');
  std::ranges::replace(unit, '\\', '?');
  if (guard.owners.size() > 1) names = base::cat("{", names, "}");
  std::vector<std::string> folders;
  for (const std::string_view folder :
       {model::kClaimPermits, model::kMaintenancePermits, model::kSparePermits}) {
    folders.emplace_back(folder.substr(1));
  }
  std::string text = base::cat(
      "# Systole wrote this file, so that the unit starts only where the cluster runs it.\n",
      "# To start it by hand, use 'systole maintenance on', or see admin/outage.md in the "
      "manual.\n",
      kOwnersLine, joined_names(guard.owners, " "), "\n[Unit]\n",
      "Description=%N (starts only where the cluster runs it; see systole status)\n",
      "ConditionPathExistsGlob=/{{", base::join(folders, ","), "}/", model::kPermitPrefix, names,
      ",run/systemd/system/", names, ".d/", model::kStartDropIn, ",",
      model::permit_path(model::kLastingPermits.substr(1), unit), "}\n");
  if (!guard.timers.empty())
    text += base::cat("StopPropagatedFrom=", joined_names(guard.timers, " "), "\n");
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

using GuardAction = std::function<base::Result<void>()>;

GuardAction in_turn(GuardAction first, GuardAction second) {
  return [first = std::move(first), second = std::move(second)] {
    const base::Result<void> done = first();
    return done ? second() : done;
  };
}

}  // namespace

UnitNames guardable_units(xml::Element element) {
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

Guards plan_guards(UnitSurvey& survey, xml::Element configuration, const UnitNames& units) {
  std::vector<xml::Element> resources;
  collect_unit_resources(configuration, resources);
  const UnitNames all = guardable_units(configuration);
  UnitNames mounts;
  for (const std::string& directory : cib::exclusive_mounts(configuration))
    mounts.insert(ocf::mount_unit(directory));
  std::map<std::string, Guard> guards;
  for (const xml::Element resource : resources) {
    const std::string name = unit_of_resource(resource);
    if (units.empty() || name.empty()) continue;
    const Unit& unit = survey.show(name);
    guards[name].owners.insert(name);
    for (const std::string& job : unit.related("Triggers")) {
      guards[job].owners.insert(name);
      if (name.ends_with(".timer")) guards[job].timers.insert(name);
    }
    // A skipped unit still pulls these in. It must also be able to when the cluster starts it.
    UnitNames own = mounts;
    if (resource.parent().is("group")) own.merge(guardable_units(resource.parent()));
    for (const std::string& part : parts_pulled_in(survey, name, std::move(own)))
      guards[part].owners.insert(name);
    for (const std::string& trigger : unit.related("TriggeredBy")) {
      if (!all.contains(trigger)) guards[trigger].owners.insert(name);
    }
  }
  Guards texts;
  for (const auto& [name, guard] : guards) {
    const auto is_wanted = [&](const std::string& owner) { return units.contains(owner); };
    if (std::ranges::any_of(guard.owners, is_wanted)) texts.emplace(name, guard_text(name, guard));
  }
  return texts;
}

base::Result<Guards> missing_guards(Machine& node, xml::Element configuration,
                                    const UnitNames& units) {
  UnitSurvey survey(node, {});
  Guards missing;
  for (const auto& [unit, text] : plan_guards(survey, configuration, units)) {
    const auto present = node.read(guard_path(unit));
    if (!present) return present.error();
    // A machine without systemd shows no unit at all.
    const Unit& shown = survey.show(unit);
    if (shown.id().empty()) continue;
    // An interrupted run may have written the file without reloading systemd.
    const bool is_unread = shown.value("LoadState") == "loaded" && !has_guard(shown);
    if (*present != text || is_unread) missing.emplace(unit, text);
  }
  return missing;
}

Steps guard_steps(Machine& node, const Guards& guards, const UnitNames& unmanaged) {
  const auto is_unmanaged = [&](std::string_view owner) {
    return unmanaged.contains(std::string(owner));
  };
  Steps steps;
  for (const auto& [unit, text] : guards) {
    Step guard = write_step(base::cat("Guarding ", unit, " on ", node.name(), "."), node,
                            {guard_path(unit)}, text, {{"systemctl", "daemon-reload"}});
    guard.is_done = nullptr;
    if (std::ranges::all_of(model::guard_owners(text), is_unmanaged)) {
      const Step permit =
          write_step("", node, {model::permit_path(model::kLastingPermits, unit)}, "");
      guard.run = in_turn(permit.run, guard.run);
      guard.take_back = in_turn(guard.take_back, permit.take_back);
    }
    steps.push_back(std::move(guard));
  }
  return steps;
}

UnitNames guarded_units(Machine& node, xml::Element configuration) {
  UnitNames units = guardable_units(configuration);
  std::erase_if(units, [&](const std::string& unit) {
    return !node.read(guard_path(unit)).value_or(std::nullopt);
  });
  return units;
}

base::Result<void> complete_guards(Machine& node, xml::Element configuration, Runner& runner) {
  const auto missing = missing_guards(node, configuration, guarded_units(node, configuration));
  return missing ? runner.run(guard_steps(node, *missing, {})) : missing.error();
}

base::Result<void> remove_guards(Machine& node, const UnitNames& managed, Runner& runner) {
  const auto found =
      node.attempt({{"grep", "-r", base::cat("--include=", model::kGuardDropIn),
                     base::cat("^", kOwnersLine), std::string(model::kAdministratorsUnits)}});
  if (!found) return found.error();
  Steps steps;
  for (const std::string_view line : base::split(found->out, "\n")) {
    const std::size_t end = line.find(base::cat(":", kOwnersLine));
    if (end == std::string_view::npos) continue;
    const auto is_managed = [&](std::string_view owner) {
      return managed.contains(std::string(owner));
    };
    if (std::ranges::any_of(model::guard_owners(line), is_managed)) continue;
    const std::string path(line.substr(0, end));
    steps.push_back({.description = base::cat("Removing ", path, " on ", node.name(), "."),
                     .run = [&node, path] {
                       const auto removed = node.execute({{"rm", "-f", "--", path}});
                       return removed ? node.execute({{"systemctl", "daemon-reload"}}) : removed;
                     }});
  }
  return runner.run(steps);
}

bool has_guard(const Unit& unit) {
  return unit.value("DropInPaths").find(model::kGuardDropIn) != std::string::npos;
}

}  // namespace systole::crmd::machines
