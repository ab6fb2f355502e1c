#include "crmd/admin/machines/managed_units.h"

#include <algorithm>
#include <memory>
#include "crmd/admin/machines/init_script.h"
#include "crmd/admin/machines/unit_survey.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"
#include "lib/model/agent_traits.h"
#include "lib/ocf/unit_name.h"

namespace systole::crmd::machines {
namespace {

/// It is one job, so that a lost connection cannot leave the unit without its link.
constexpr const char* kDisableAndKeepLinks = R"(systemctl disable --no-reload -- "$0"; code=$?
while [ $# -gt 0 ]; do mkdir -p -- "${2%/*}" && ln -sfn -- "$1" "$2" || code=1; shift 2; done
systemctl daemon-reload && exit $code)";

/// `systemctl disable` also deletes the unit's aliases, which other units can need: syslog.socket
/// starts syslog.service. In the returned places, an alias does not make the unit count as enabled.
base::Result<std::vector<FileInfo>> lasting_aliases(Machine& machine, const Unit& unit) {
  std::vector<FileInfo> aliases;
  for (const std::string& name : unit.related("Names")) {
    if (name == unit.id() || name.find('@') != std::string::npos) continue;
    const auto links = links_of_unit(machine, name);
    if (!links) return links.error();
    if (links->empty()) continue;
    aliases.push_back(
        {.path = "/usr/local/lib/systemd/system/" + name, .target = unit.value("FragmentPath")});
  }
  return aliases;
}

base::Result<void> start_or_stop(Machine& machine, const std::string& verb,
                                 const std::vector<std::string>& units) {
  if (units.empty()) return {};
  UnitSurvey survey(machine, {});
  Job job{{"systemctl", verb, "--"}};
  for (const std::string& unit : units) {
    job.argv.push_back(unit);
    job.timeout =
        std::max(job.timeout, survey.show(unit).needed_timeout(verb).value_or(job.timeout));
  }
  return machine.execute(job);
}

}  // namespace

UnitNames units_of_agent(const ocf::AgentName& agent) {
  if (model::traits_of(agent).is(model::AgentRole::kExport)) {
    return {"nfs-server.service", "nfsdcld.service"};
  }
  if (agent.standard != "systemd" && agent.standard != "service") return {};
  return {ocf::unit_name(agent.type)};
}

UnitNames managed_units(xml::Element element) {
  UnitNames units = units_of_agent({std::string(element.attribute_or("class", "")),
                                    std::string(element.attribute_or("provider", "")),
                                    std::string(element.attribute_or("type", ""))});
  for (const xml::Element child : element.children()) {
    // The units of a bundle are inside its containers.
    if (!child.is("bundle") && !child.is("status")) units.merge(managed_units(child));
  }
  return units;
}

base::Result<std::vector<FileInfo>> links_of_unit(Machine& node, const std::string& unit) {
  std::vector<FileInfo> links;
  for (const std::string& path : observer::administrators_unit_paths(unit)) {
    auto found = node.list(path, Depth::kItself);
    if (!found) return found;
    if (!found->empty() && found->front().kind == FileInfo::Kind::kLink)
      links.push_back(found->front());
  }
  return links;
}

Step disable_step(Machine& machine, const std::string& unit) {
  const auto was_enabled = std::make_shared<bool>(false);
  const auto run = [&machine, unit, was_enabled]() -> base::Result<void> {
    const auto shown = machine.run({{"systemctl", "show", "--", unit}});
    auto links = shown ? links_of_unit(machine, unit) : shown.error();
    const auto aliases = links ? lasting_aliases(machine, Unit(*shown)) : links;
    if (!aliases) return aliases.error();
    links->insert(links->end(), aliases->begin(), aliases->end());
    *was_enabled = is_enabled_unit_or_script(Unit(*shown));
    // A package often starts its unit before that has valid settings. On a standby, nothing else
    // would end that state, and systemd would call the machine degraded.
    if (Unit(*shown).value("ActiveState") == "failed") {
      if (auto done = machine.execute({{"systemctl", "reset-failed", "--", unit}}); !done)
        return done;
    }
    if (links->empty()) return machine.execute({{"systemctl", "disable", "--", unit}});
    Job job{{"sh", "-c", kDisableAndKeepLinks, unit}};
    for (const FileInfo& link : *links) job.argv.insert(job.argv.end(), {link.target, link.path});
    return machine.execute(job);
  };
  return {.description = base::cat("Disabling ", unit, " on ", machine.name(), "."),
          .run = run,
          .take_back = [&machine, unit, was_enabled] {
            return *was_enabled ? machine.execute({{"systemctl", "enable", "--", unit}})
                                : base::Result<void>();
          }};
}

Step stop_step(Machine& machine, const std::vector<std::string>& units) {
  const auto active = std::make_shared<std::vector<std::string>>();
  const auto run = [&machine, units, active] {
    UnitSurvey survey(machine, {});
    for (std::vector<std::string> open = units; !open.empty();) {
      const std::string name = open.back();
      open.pop_back();
      if (std::ranges::count(*active, name) > 0 || !survey.show(name).is_active()) continue;
      active->push_back(name);
      for (const std::string& other : survey.show(name).related("RequiredBy BoundBy ConsistsOf"))
        open.push_back(other);
    }
    return start_or_stop(machine, "stop", units);
  };
  return {.description = base::cat("Stopping the units on ", machine.name(), "."),
          .run = run,
          .take_back = [&machine, active] { return start_or_stop(machine, "start", *active); }};
}

base::Result<void> disable_units(Machine& machine, const UnitNames& units, Runner& runner) {
  UnitSurvey survey(machine, units);
  std::vector<std::string> names;
  for (const std::string& name : units) {
    const auto report = survey.report(name);
    if (!report) return report.error();
    bool has_trigger = false;
    for (const Starter& starter : report->starters) {
      if (starter.kind != Starter::Kind::kDependent) names.push_back(starter.unit);
      has_trigger = has_trigger || starter.kind == Starter::Kind::kTrigger;
    }
    const auto state = machine.check_agent({{"systemd", "", name}, name});
    if (!state) return state.error();
    // A trigger can start the unit at any time until it is stopped itself.
    if (state->is_enabled || state->is_active || has_trigger) names.push_back(name);
  }
  if (names.empty()) return {};
  Steps steps;
  steps.reserve(names.size() + 1);
  for (const std::string& name : names) steps.push_back(disable_step(machine, name));
  steps.push_back(stop_step(machine, names));
  return runner.run(steps);
}

}  // namespace systole::crmd::machines
