#pragma once

#include <optional>
#include <vector>

#include "lib/corosync_conf/settings.h"
#include "policy/plan.h"
#include "policy/view/readiness.h"

namespace systole::crmd::facts {

/// For each service that runs, whether it would survive the loss of its node. `view` was built from
/// `plan`, and has the obstacles to fencing and View::accepted.
std::vector<std::optional<policy::view::Takeover>> find_takeovers(
    const policy::Plan& plan, const policy::view::View& view,
    const std::optional<corosync_conf::Settings>& corosync);

}  // namespace systole::crmd::facts
