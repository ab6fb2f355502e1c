#include "crmd/change/witness_consent.h"

#include "crmd/change/editing.h"
#include "lib/base/strings.h"
#include "lib/model/witness.h"

namespace systole::crmd::change {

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

std::string uncovered_clause(const cib::UncoveredResource& resource) {
  return base::cat(resource.id, " is not covered by the witness (", resource.reason, ")");
}

}  // namespace systole::crmd::change
