#pragma once

#include <map>
#include <set>
#include <string>

#include "lib/netlink/ip_address.h"
#include "lib/xml/element.h"

namespace systole::tickler {

struct ServiceAddresses {
  /// The addresses whose connections end when the address moves. That leaves out the address of a
  /// clone, which is on several nodes, and that of a director, whose connections end on the real
  /// servers and can survive.
  std::set<netlink::IpAddress> all;
  /// Those that their resources put on lo. Any other is there only for a real server of LVS.
  std::set<netlink::IpAddress> on_loopback;
  /// The addresses of all address resources, without exception.
  std::set<netlink::IpAddress> every;
  /// The addresses that no other machine may use, with the ids of their resources. That leaves out
  /// those of clones, and those whose resources have turned the collision check off.
  std::map<netlink::IpAddress, std::string> defended;
};

/// Rules are not evaluated: a resource has every address that one of its sets gives it.
ServiceAddresses read_service_addresses(xml::Element configuration);

}  // namespace systole::tickler
