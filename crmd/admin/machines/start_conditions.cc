#include "crmd/admin/machines/start_conditions.h"

#include <algorithm>
#include <filesystem>

#include "crmd/admin/machines/machine.h"
#include "crmd/admin/machines/runner.h"
#include "lib/model/start_condition.h"

namespace systole::crmd::machines {
namespace {

using model::kOwnersLine;
using observer::condition_path;
using observer::last_condition_path;

using ConditionAction = std::function<base::Result<void>()>;

ConditionAction in_turn(ConditionAction first, ConditionAction second) {
  return [first = std::move(first), second = std::move(second)] {
    const base::Result<void> done = first();
    return done ? second() : done;
  };
}

bool has_read_condition(const Unit& unit) {
  return unit.value("DropInPaths").find(model::kConditionDropIn) != std::string::npos;
}

ConditionAction reloader(Machine& node) {
  return [&node] { return node.execute({{"systemctl", "daemon-reload"}}); };
}

}  // namespace

UnitNames conditionable_units(xml::Element element) {
  UnitNames units;
  for (const observer::ListedUnit& each : observer::list_units(element)) {
    if (each.can_have_condition()) units.insert(each.unit);
  }
  return units;
}

base::Result<StartConditions> missing_conditions(Machine& node, xml::Element configuration,
                                                 const UnitNames& units) {
  UnitSurvey survey(node, {});
  StartConditions missing;
  const auto show = [&](const std::string& name) -> const Unit& { return survey.show(name); };
  for (const auto& [unit, files] :
       observer::plan_conditions(show, observer::list_units(configuration), units)) {
    const auto first = node.read(condition_path(unit));
    const auto last = first ? node.read(last_condition_path(unit)) : first;
    if (!last) return last.error();
    // A machine without systemd shows no unit at all.
    const Unit& shown = survey.show(unit);
    if (shown.id().empty()) continue;
    // An interrupted run may have written the file without reloading systemd.
    const bool is_unread = shown.value("LoadState") == "loaded" && !has_read_condition(shown);
    if (*first != files.first || *last != files.last || is_unread) missing.emplace(unit, files);
  }
  return missing;
}

Steps condition_steps(Machine& node, const StartConditions& conditions,
                      const UnitNames& unmanaged) {
  const auto is_unmanaged = [&](std::string_view owner) {
    return unmanaged.contains(std::string(owner));
  };
  Steps steps;
  for (const auto& [unit, files] : conditions) {
    Step condition =
        write_step(base::cat("Adding a start condition to ", unit, " on ", node.name(), "."), node,
                   {condition_path(unit)}, files.first);
    condition.is_done = nullptr;
    // The removal finds a condition by its first file, which must therefore outlast the other one.
    const Step last = write_step("", node, {last_condition_path(unit)}, files.last);
    condition.run = in_turn(condition.run, last.run);
    condition.take_back = in_turn(last.take_back, condition.take_back);
    // systemd takes long to reload, and reads all files at once.
    if (steps.size() + 1 == conditions.size())
      condition.run = in_turn(condition.run, reloader(node));
    if (steps.empty()) condition.take_back = in_turn(condition.take_back, reloader(node));
    if (std::ranges::all_of(model::condition_owners(files.first), is_unmanaged)) {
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
    const std::string unit = std::filesystem::path(path).parent_path().stem();
    const Job remove{
        {"rm", "-f", "--", observer::triggers_path(unit), last_condition_path(unit), path}};
    steps.push_back({.description = base::cat("Removing ", path, " on ", node.name(), "."),
                     .run = [&node, remove] { return node.execute(remove); }});
  }
  if (!steps.empty()) steps.back().run = in_turn(steps.back().run, reloader(node));
  return runner.run(steps);
}

}  // namespace systole::crmd::machines
