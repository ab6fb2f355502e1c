#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/conf_file.h"
#include "lib/corosync_conf/settings.h"

/// From the words of a command line to the text of a corosync.conf.
namespace systole::crmd::cluster_command {

/// Whether `text` can be the name of a cluster, a node or a host.
bool is_plain_name(std::string_view text);

/// Reads NAME=ADDRESS[,ADDRESS]... The id is left at 0. Errors: kUsage.
base::Result<corosync_conf::Node> parse_node(const std::string& word);

/// Whether `node` has each address of `given`, on any link.
bool has_addresses_of(const corosync_conf::Node& node, const corosync_conf::Node& given);

/// kUsage if the two cannot be nodes of one cluster.
base::Result<void> check_beside(const corosync_conf::Node& node, const corosync_conf::Node& other);

/// Appends a node with the id after the highest. Errors: kUsage if its name or an address is in
/// use, or if its links do not match those of the other nodes.
base::Result<void> append_node(machines::ConfSection& conf, const corosync_conf::Node& node);

void erase_node(machines::ConfSection& conf, const corosync_conf::Node& node);

struct NewCluster {
  std::string name;                ///< empty for the default
  std::vector<std::string> nodes;  ///< for parse_node()
  std::string quorum_device{};
  base::Milliseconds tolerance{};
};

base::Result<machines::ConfSection> make_conf(const NewCluster& cluster);

/// Whether `present` is the cluster `created`, perhaps with other timeouts, and more nodes and
/// links.
bool has_grown_from(const corosync_conf::Settings& present, const corosync_conf::Settings& created);

/// Lets the quorum device, which `conf` must have, vote for the serving node in a split.
void prefer_serving_node(machines::ConfSection& conf);

}  // namespace systole::crmd::cluster_command
