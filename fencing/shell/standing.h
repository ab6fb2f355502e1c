#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "fencing/core/device_fault.h"
#include "fencing/core/turns.h"
#include "lib/xml/element.h"

/// What the CIB says about the winner of a split of two nodes. A wrong answer can choose the wrong
/// winner but never causes a duel, so rules are not evaluated.
namespace systole::fencing {

/// The length of a turn that kTurnProperty sets, or zero.
std::chrono::milliseconds read_turn(xml::Element cib);

/// The cluster nodes, by their ids.
std::vector<Contender> read_contenders(xml::Element cib);

/// What the fencer of `node` has published, or those of all online nodes if `node` is empty.
std::vector<DeviceFault> read_faults(xml::Element cib, std::string_view node = {});

/// Empty if the node does not have it.
std::string_view read_transient_attribute(xml::Element cib, std::string_view node,
                                          std::string_view name);

/// The ids of the resources that run on the node, are being started there, or have failed to stop.
std::vector<std::string_view> read_active_resources(xml::Element cib, std::string_view node);

/// Never kNoNetwork, which only the node itself can tell.
Standing read_standing(xml::Element cib, std::string_view node);

struct ServiceAddress {
  std::string address;
  std::string interface;  ///< empty if the agent chooses it
};

/// The addresses of the IP resources that are not disabled.
std::vector<ServiceAddress> read_service_addresses(xml::Element cib);

}  // namespace systole::fencing
