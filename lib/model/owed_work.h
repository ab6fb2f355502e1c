#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

/// Work that follows from an operation that was already started, and that the operation history
/// alone would not lead a later plan to (decision 0018).
namespace systole::model {

/// The element of the status section that holds the entries, and the element of one entry.
inline constexpr std::string_view kOwedWorkElement = "owed_work";
inline constexpr std::string_view kOwedActionElement = "owed_action";

/// One entry of owed work. Entries that are read from a CIB may hold any text.
struct OwedAction {
  std::string id;
  /// "start": the resource must be restarted. "promote": it must be promoted again. "notify": its
  /// clone must get the post-notification of `cause_operation`.
  std::string operation;
  std::string resource;  ///< its name in the operation history
  std::string node;      ///< name of the node
  /// The configured id of the first resource of the order; for "notify" the same as `resource`.
  std::string cause_resource;
  std::string cause_operation;  ///< start, stop, promote or demote
};

/// What the coordinator has to record and erase while it executes a graph. Actions are named by
/// their ids in that graph.
struct Obligations {
  struct Entry {
    OwedAction action;
    /// The entry is erased when this action has succeeded. Zero leaves it to a later plan.
    std::uint32_t done_by = 0;
    bool recorded = false;  ///< the status section had it when the plan was made
  };
  /// Before any of `actions` starts, those of `entries` that are not done yet are recorded.
  struct Trigger {
    std::vector<std::uint32_t> actions;
    std::vector<std::size_t> entries;  ///< indexes into Obligations::entries
  };

  std::vector<Entry> entries;
  std::vector<Trigger> triggers;
  std::vector<std::string> obsolete;  ///< ids of recorded entries that no longer apply
  /// Actions that leave work which is not in this graph. If one succeeds, another plan follows.
  std::vector<std::uint32_t> replan_after;
};

}  // namespace systole::model
