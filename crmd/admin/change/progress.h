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
  /// The resources that the cluster was still working on, although the wait did not concern them.
  ResourceIds others;
  /// The resources outside of the wait that had operations after somebody's later change.
  ResourceIds changed_by_others;
  bool is_abandoned = false;
};

using Abandonment = std::function<bool(const std::vector<Operation>&)>;

/// Which resources a change concerns.
struct Scope {
  ResourceIds own;   ///< it edits them, or changes what the cluster does with them
  ResourceIds busy;  ///< the others for which the cluster has work anyway
};
Scope scope_of(const Preview& preview);

struct Wait {
  std::chrono::milliseconds timeout{};
  /// The resources whose actions the wait is for; "" stands for those of nodes. Absent for all.
  std::optional<ResourceIds> own{};
  std::function<void(const std::string&)> say{};   ///< gets a sentence for each action that lasts
  std::function<void(const Operation&)> report{};  ///< is called for each operation that ends
  Abandonment abandons{};                          ///< can end the wait early
};

/// Follows the cluster from the state `cib` until it has nothing left to do for Wait::own. It
/// reconnects if the controller restarts meanwhile.
Settling wait_until_settled(const facts::Source& source, xml::Element cib, const Wait& wait);

}  // namespace systole::crmd::change
