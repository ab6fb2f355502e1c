#pragma once

#include <optional>
#include <string>

#include "crmd/prediction/prediction.h"

namespace systole::crmd::change {

/// A clause if the prediction promotes a running instance against its agent's verdict, which a
/// constraint with a high score can cause. The verdict is a negative promotion score, or no score
/// while another node has one.
std::optional<std::string> find_forced_promotion(const prediction::Prediction& prediction);

}  // namespace systole::crmd::change
