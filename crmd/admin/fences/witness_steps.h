#pragma once

#include <string>
#include <vector>

#include "crmd/admin/fences/witness_host.h"
#include "crmd/admin/fences/witness_node.h"
#include "crmd/admin/machines/runner.h"

/// The order in which two nodes begin to use a witness, change to another one, and stop using it.
/// A node must never be able to take a record that its peer does not obey. So the record is created
/// after both guards are armed with its id, and no guard ends before both are unarmed. A
/// working record is instead handed over to the new witness; see fencing/witness/hand_over.h.
namespace systole::crmd::fences {

struct WitnessPlan {
  WitnessNodes nodes{};
  witness::Settings settings{};  ///< with an id that has never had a record
  TlsFiles tls{};
  machines::Machine* host = nullptr;  ///< null for an existing etcd
  EtcdInstance instance{};
};

/// Everything that precedes the commit of model::kWitnessProperty. The steps refer to `plan`.
machines::Steps witness_setup_steps(const WitnessPlan& plan);

/// Everything that follows the deletion of the property. `nodes` are all nodes of the cluster.
machines::Steps witness_removal_steps(const WitnessNodes& nodes);

/// Deletes the record, our etcd and the credentials of each witness that the nodes know, except
/// that of `kept_id`. An old witness may be dead, so a failure is only reported.
void discard_witnesses(const WitnessNodes& nodes, const std::string& kept_id,
                       machines::Connector& connector, machines::Runner& runner);

}  // namespace systole::crmd::fences
