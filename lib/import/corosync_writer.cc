#include <algorithm>

#include "lib/base/strings.h"
#include "lib/import/cluster.h"

namespace systole::importer {

std::string corosync_text(const Cluster& cluster, const std::string& cluster_name) {
  using base::cat;
  std::string text = cat("totem {\n    version: 2\n    cluster_name: ", cluster_name,
                         "\n    crypto_cipher: aes256\n    crypto_hash: sha256\n");
  if (cluster.dead_time) {
    // Corosync declares a node lost after 2.2 token timeouts, but a link that was down for much
    // more than one does not come back in time. A shorter token would fence a node for an outage
    // that the old program tolerated.
    const Duration token =
        std::clamp<Duration>(*cluster.dead_time, std::chrono::seconds(1), std::chrono::hours(24));
    text += cat("    token: ", token.count(), "\n");
  }
  text += "}\nquorum {\n    provider: corosync_votequorum\n";
  if (cluster.nodes.size() == 2) text += "    two_node: 1\n";
  text += "}\nlogging {\n    to_syslog: yes\n}\nnodelist {\n";
  int id = 0;
  for (const Node& node : cluster.nodes) {
    text += cat("    node {\n        name: ", node.name, "\n        nodeid: ", ++id, "\n");
    int link = 0;
    for (const std::string& address : node.addresses.empty() ? Words{node.name} : node.addresses) {
      text += cat("        ring", link++, "_addr: ", address, "\n");
    }
    text += "    }\n";
  }
  return text + "}\n";
}

}  // namespace systole::importer
