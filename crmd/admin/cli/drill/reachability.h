#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "crmd/admin/machines/machine.h"
#include "lib/xml/element.h"

namespace systole::crmd::drill_command {

using Ports = std::set<std::uint16_t>;

struct ServiceAddress {
  std::string resource;
  std::string ip;
  Ports checked{};  ///< the ports of the service's checks, whatever host their URLs name
};

/// The addresses of all services, except for those in clones.
std::vector<ServiceAddress> find_addresses(xml::Element configuration);

/// Connects to the address of a service from the other nodes, as a client would. A monitor runs on
/// the service's own node, so it cannot notice a firewall.
///
/// A TCP port belongs to the service if a check names it, or if its listener moves together with
/// the address. It must answer after a move only if it did before, because a firewall may admit
/// the clients but not the nodes.
class Reachability {
 public:
  using Connect = std::function<base::Result<machines::Machine*>(const std::string& node)>;

  /// Finds out what answers while the address is on `home`. `nodes` are those that may ask.
  Reachability(ServiceAddress address, std::string home, std::vector<std::string> nodes,
               Connect connect);

  const std::string& resource() const { return address_.resource; }
  const std::string& home() const { return home_; }

  /// For an address that has moved to `node`. Returns a sentence about each port, or about why
  /// nothing could be tested. Errors: kUnsafe if a port no longer answers.
  base::Result<std::vector<std::string>> test_on(const std::string& node) const;

 private:
  base::Result<std::string> run_on(const std::string& node, const machines::Job& job) const;
  base::Result<Ports> listeners(const std::string& node) const;
  /// Those of `ports` that accept a connection from some node other than `host`.
  base::Result<Ports> answering(const std::string& host, const Ports& ports) const;
  base::Result<Ports> ports_of_service(const std::string& node) const;
  base::Result<void> survey();

  ServiceAddress address_;
  std::string home_;
  std::vector<std::string> nodes_;
  Connect connect_;
  Ports own_listeners_;  ///< at home, without those that every node has
  Ports open_at_home_;
  base::Result<void> surveyed_;
};

}  // namespace systole::crmd::drill_command
