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

struct WitnessAnswers {
  std::vector<std::string> confirmed;
  std::vector<std::string> denied;
};

/// Finds out for each service whether its programs get the consent. It leaves out those that the
/// user has denied before, and services that the witness could not cover anyway. Without `may_ask`,
/// it confirms the services whose agents are all known, and denies nothing.
WitnessAnswers ask_witness_consent(xml::Element configuration, bool may_ask);

/// Stores both kinds of answers, so that no later command asks again.
void store_witness_answers(xml::Element configuration, const WitnessAnswers& answers);

/// How to confirm a program that has not got the consent from a command.
std::string witness_consent_advice(const cib::UncoveredResource& resource);

std::string uncovered_clause(const cib::UncoveredResource& resource);

}  // namespace systole::crmd::change
