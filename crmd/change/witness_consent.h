#pragma once

#include <string>
#include <vector>

#include "lib/cib/witness_scope.h"

/// The user's confirmation that programs write shared data only to a mirror. `programs` are the ids
/// of primitives.
namespace systole::crmd::change {

/// The plan must show this before give_witness_consent() is committed.
std::string witness_consent_sentence(const std::vector<std::string>& programs);

/// Sets model::kWitnessConsent, which restarts nothing.
void give_witness_consent(xml::Element configuration, const std::vector<std::string>& programs);

std::string uncovered_clause(const cib::UncoveredResource& resource);

}  // namespace systole::crmd::change
