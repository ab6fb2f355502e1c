#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "lib/model/witness.h"
#include "policy/view/view.h"

namespace systole::policy::view {

/// What the CIB tells about the witness of a cluster.
struct Witness {
  struct Uncovered {
    std::string resource;
    std::string reason;
    bool needs_only_consent = false;
  };

  /// From the cluster property. Empty if only the nodes' reports show that there is a witness.
  std::vector<std::string> urls{};
  std::map<std::string, model::WitnessReport> reports{};  ///< of the online nodes, by name
  std::vector<Uncovered> uncovered{};
  bool has_devices = false;    ///< a power device or sbd is configured for each node
  std::size_t node_count = 2;  ///< of the cluster nodes; 0 if a file names none
};

/// Sets Cluster::witness.
void add_witness(Witness witness, View& view);

/// Whether the fencers use a witness.
bool uses_witness(const View& view);

/// The earliest end of a certificate that a node reports.
std::optional<Time> first_expiry(const Witness& witness);

/// The online node that may go on alone while the other one may not; empty if there is none.
std::string sole_node(const Witness& witness);

}  // namespace systole::policy::view
