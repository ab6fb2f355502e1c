#pragma once

#include <set>

#include "crmd/core/state.h"
#include "lib/cib/request.h"

namespace systole::crmd {

/// Keeps the node entries and the roster right across one change of the CIB. Construct it just
/// before the change is applied. It refers to `message` and `request` until finish().
class NodeChanges {
 public:
  NodeChanges(ControllerState& state, NodeNumber sender, const message::CibChange& message,
              const cib::Request& request);

  void finish(ControllerState& state, const cib::Outcome& outcome) const;

 private:
  const message::CibChange& message_;
  const cib::Request& request_;
  std::set<NodeNumber> with_entry_;  ///< before a deletion from the configuration; else empty
};

/// The DC tells the group the names that it lacks, and plans nothing until they are delivered. A
/// node without a name cannot be shown as pending, and would be fenced.
void announce_node_names(ControllerState& state);
void handle_node_names(ControllerState& state, NodeNumber sender,
                       const message::NodeNames& message);

}  // namespace systole::crmd
