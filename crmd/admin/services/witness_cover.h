#pragma once

#include <string>
#include <vector>

#include "crmd/admin/change/application.h"
#include "crmd/admin/services/writing.h"

/// New and changed services in a cluster with a witness. Without one, these functions do nothing.
namespace systole::crmd::services {

/// After write_differences(): sets the consent on the programs of each service whose members have
/// changed, if the witness then covers that whole service. An agent that Systole does not know gets
/// the consent only with `is_asked`, when a person answers the plan's question.
void cover_by_witness(xml::Element configuration, const std::vector<Difference>& differences,
                      bool is_asked);

/// Names the programs that get the consent. Objects to a newly uncovered resource, unless other
/// devices can fence the nodes; it then returns false.
bool review_witness_cover(change::Preview& preview);

}  // namespace systole::crmd::services
