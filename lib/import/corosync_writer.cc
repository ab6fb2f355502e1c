#include <algorithm>

#include "lib/base/strings.h"
#include "lib/import/cluster.h"

namespace systole::importer {

std::string corosync_text(const Cluster& cluster, const std::string& cluster_name) {
  using base::cat;
  std::string text = cat("totem {\n    version: 2\n    cluster_name: ", cluster_name,
                         "\n    crypto_cipher: aes256\n    crypto_hash: sha256\n");
  if (cluster.dead_time) {
    // Corosync waits for the token, and then 1.2 times as long for consensus.
    const Duration token = std::max(*cluster.dead_time * 10 / 22, Duration(1000));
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
