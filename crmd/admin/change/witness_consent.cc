#include "crmd/admin/change/witness_consent.h"

#include <algorithm>
#include <map>

#include "crmd/admin/change/application.h"
#include "crmd/admin/change/editing.h"
#include "lib/base/strings.h"
#include "lib/model/witness.h"

namespace systole::crmd::change {
namespace {

std::string top_level_id(xml::Element configuration, const std::string& id) {
  const auto found = find_resource(configuration, id);
  if (!found) return id;
  xml::Element resource = *found;
  while (!resource.parent().is("resources")) resource = resource.parent();
  return std::string(resource.id());
}

}  // namespace

std::string witness_consent_sentence(const std::vector<std::string>& programs) {
  return base::cat("By applying this change, you confirm that ", base::join(programs, ", "),
                   programs.size() == 1 ? " writes" : " write",
                   " shared data nowhere but to a mirror. The witness cannot stop other writes.");
}

void give_witness_consent(xml::Element configuration, const std::vector<std::string>& programs) {
  for (const std::string& id : programs) {
    if (const auto primitive = find_resource(configuration, id))
      set_value(*primitive, kMeta, model::kWitnessConsent, "true");
  }
}

WitnessAnswers ask_witness_consent(xml::Element configuration, bool may_ask) {
  std::map<std::string, std::vector<cib::UncoveredResource>> services;
  for (cib::UncoveredResource& each : cib::read_witness_scope(configuration.parent()).uncovered)
    services[top_level_id(configuration, each.id)].push_back(std::move(each));
  WitnessAnswers answers;
  for (const auto& [service, resources] : services) {
    std::vector<std::string> programs;
    bool is_known = true;
    for (const cib::UncoveredResource& each : resources) {
      if (each.needs_only_consent && !each.is_denied) programs.push_back(each.id);
      is_known = is_known && !each.has_unknown_agent;
    }
    if (programs.size() < resources.size() || (!may_ask && !is_known)) continue;
    const bool is_confirmed =
        !may_ask ||
        confirm(base::cat("Does the service ", service, " (", base::join(programs, ", "),
                          ") write shared data nowhere but to a mirror?"))
            .ok();
    std::vector<std::string>& list = is_confirmed ? answers.confirmed : answers.denied;
    list.insert(list.end(), programs.begin(), programs.end());
  }
  return answers;
}

void store_witness_answers(xml::Element configuration, const WitnessAnswers& answers) {
  give_witness_consent(configuration, answers.confirmed);
  for (const std::string& id : answers.denied) {
    if (const auto primitive = find_resource(configuration, id))
      set_value(*primitive, kMeta, model::kWitnessConsent, "false");
  }
}

std::string witness_consent_advice(const cib::UncoveredResource& resource) {
  return base::cat("If it is neither a guest nor storage, and writes shared data nowhere but to a ",
                   "mirror, run: systole set ", resource.id, " ", model::kWitnessConsent, "=true");
}

std::string uncovered_clause(const cib::UncoveredResource& resource) {
  return base::cat(resource.id, " is not covered by the witness (", resource.reason, ")");
}

}  // namespace systole::crmd::change
