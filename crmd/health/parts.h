#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "lib/base/strings.h"
#include "policy/view/view.h"
#include "policy/view/witness.h"

/// What the files of this folder share.
namespace systole::crmd::health {

using base::cat;
using namespace policy::view;
using Claim = model::Wait;
using Uncovered = Witness::Uncovered;

/// The answer of a row's function for one subject. The function words the problem. The table adds
/// the row's id, and the name of a subject that is a node, a resource or a copy of a mirror.
using Found = std::optional<Problem>;

#define PROBLEM(id, severity, alert, traits, Subject, function, risk, repair) \
  Found function(const View&, const Subject&);
#define OBSERVED(...)
#define ADVICE(...)
#include "crmd/health/rows.inc"

/// A problem whose advice is "LEAD run COMMAND".
inline Problem repaired_by(std::string text, std::string_view lead, const std::string& command) {
  return {.text = std::move(text),
          .advice = cat(lead, lead.empty() ? "" : " ", "run ", command),
          .command = command};
}

/// Why the survivor of two nodes does not go on without `lost`. Empty if nothing is known.
std::string why_witness_waits(const View& view, const std::string& lost);

/// The advice for going on without `lost` and without the witness.
std::string witness_override(const View& view, const std::string& lost);

/// Whether all services are stateless and work, so that nothing waits for a fencing or for quorum.
bool serves_without_fencing(const View& view);

}  // namespace systole::crmd::health
