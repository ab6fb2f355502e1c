#pragma once

#include <set>
#include <string>
#include <vector>

#include "lib/netlink/ip_address.h"
#include "lib/xml/element.h"

namespace systole::crmd {

/// A resource of the agent ocf:systole:ip.
struct AddressResource {
  std::string id{};
  netlink::IpAddress address{};
  std::string nic{};          ///< without a label; empty if the routes decide
  bool needs_fencing = true;  ///< otherwise another node takes it as soon as this one is lost
};

/// The address resources of a CIB that check their carrier. Those whose parameters depend on rules
/// are left out: a wrong guess about another node could prevent a failover.
std::vector<AddressResource> read_address_resources(xml::Element root);

/// What the CIB says about the ability of one cluster node to serve addresses.
struct NodeCarriers {
  bool is_present = true;  ///< its controller is in this partition
  bool is_standby = false;
  std::set<std::string> lacking{};  ///< the resources for which it has no carrier
};

/// Leaves `is_present` to the caller.
NodeCarriers read_node_carriers(xml::Element root, const std::string& node_id);

/// Whether a resource that has no carrier on this node should stay here nevertheless.
bool should_keep_address(const AddressResource& resource, const NodeCarriers& own,
                         const std::vector<NodeCarriers>& peers);

}  // namespace systole::crmd
