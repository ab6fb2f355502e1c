#pragma once

#include <map>
#include <string>
#include <vector>

#include "crmd/core/wire/step.h"
#include "lib/base/peer_protocol.h"
#include "lib/cib/document.h"

namespace systole::crmd {

/// This node's copy of the CIB. All but `schemas`, `nodelist`, `live` and the promise in the stamp
/// is the same on all members of a synchronised group.
struct Replica {
  explicit Replica(const cib::Schemas* schema_set)
      : schemas(schema_set), document(cib::Document::empty(schema_set)) {}

  const cib::Schemas* schemas;
  cib::Document document;
  Stamp stamp;
  std::map<NodeNumber, std::string> names;  ///< of nodes; see node_names.h
  std::vector<ConfiguredNode> nodelist;     ///< as this node's Corosync has it
  bool live = false;                        ///< the replica was a group's, not only the disk's
  /// It descends from that of the group that made its generation, through members that lived on:
  /// what it tells of members and their order is the cluster's. A generation is of one group, so
  /// two such replicas with one generation count seniority alike.
  bool continued = false;
  bool quorate = false;
};

/// What it takes to change the CIB. Higher parts do that only through change.h.
struct ReplicaContext : Step {
  Replica& replica;
};

}  // namespace systole::crmd
