#pragma once

#include <chrono>
#include <functional>
#include <optional>

#include "crmd/admin/change/commit.h"
#include "crmd/admin/change/outcome.h"

namespace systole::crmd::change {

/// How the cluster went on after a commit.
struct Settling {
  std::vector<Operation> operations;
  /// Absent if the cluster did not settle in time.
  std::optional<policy::view::View> final_state;
  /// Why the cluster could not be read at the last attempt; empty if it could.
  std::string read_error;
  bool is_abandoned = false;
};

using Abandonment = std::function<bool(const std::vector<Operation>&)>;

/// Follows the cluster until it has nothing left to do, and calls `report` for each operation that
/// ends. It reconnects if the controller restarts meanwhile. `abandons` can end the wait early.
Settling wait_until_settled(const client::CibSource& source, const Commit& commit,
                            std::chrono::milliseconds timeout, const ReadOptionsNow& now,
                            const std::function<void(const Operation&)>& report,
                            const Abandonment& abandons = {});

}  // namespace systole::crmd::change
