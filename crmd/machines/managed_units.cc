#include "crmd/machines/managed_units.h"

#include "crmd/machines/unit_survey.h"
#include "lib/base/strings.h"
#include "lib/ocf/unit_name.h"

namespace systole::crmd::machines {

UnitNames units_of_agent(const ocf::AgentName& agent) {
  if (agent == ocf::AgentName{"ocf", "systole", "nfs"}) {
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

base::Result<void> disable_units(Machine& machine, const UnitNames& units, Runner& runner) {
  UnitSurvey survey(machine, units);
  std::vector<std::string> names;
  for (const std::string& name : units) {
    const auto report = survey.report(name);
    if (!report) return report.error();
    for (const Starter& starter : report->starters) {
      if (starter.kind != Starter::Kind::kDependent) names.push_back(starter.unit);
    }
    const auto state = machine.check_agent({{"systemd", "", name}, name});
    if (!state) return state.error();
    if (state->is_enabled || state->is_active) names.push_back(name);
  }
  for (const std::string& name : names) {
    runner.change(base::cat("Stopping and disabling ", name, " on ", machine.name(), "."));
    if (auto done = machine.execute({{"systemctl", "disable", "--now", "--", name}}); !done) {
      return done;
    }
  }
  return {};
}

}  // namespace systole::crmd::machines
