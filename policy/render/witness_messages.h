#pragma once

#include <string>

#include "policy/view/witness.h"

namespace systole::policy::render {

/// The part of problem_message() for the problems of the witness.
std::string witness_message(const view::View& view, const view::Problem& problem);

/// One sentence that names the witness, without a final period. Empty if there is none.
std::string witness_summary(const view::View& view);

/// The remaining functions need view::uses_witness(). `lost` is the node that is out of reach.

/// Why the other node does not go on without `lost`, as a clause. Empty if it will by itself.
std::string why_witness_waits(const view::View& view, const std::string& lost);

/// What a person does to go on without `lost`.
std::string witness_override(const view::View& view, const std::string& lost);

}  // namespace systole::policy::render
