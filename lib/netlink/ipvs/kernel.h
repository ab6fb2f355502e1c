#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "lib/base/result.h"
#include "lib/netlink/ipvs/table.h"
#include "lib/netlink/socket.h"

namespace systole::ipvs {

/// The IPVS table of this network namespace, through generic netlink. Calls block until the kernel
/// has answered. Common errors: kPermission without CAP_NET_ADMIN, kUnsupported if the kernel
/// lacks a scheduler or an address family.
class Kernel {
 public:
  /// Fails with kUnsupported if the module ip_vs is not loaded.
  static base::Result<Kernel> open();

  base::Result<std::vector<Service>> services();
  base::Result<void> add_service(const Service& service);
  /// Changes the options of a service. Its destinations and connections stay.
  base::Result<void> edit_service(const Service& service);
  /// Removes a service with its destinations. A service that does not exist is no error.
  base::Result<void> remove_service(const ServiceId& id);

  /// Empty if the service does not exist.
  base::Result<std::vector<DestinationEntry>> destinations(const ServiceId& id);
  base::Result<void> add_destination(const ServiceId& id, const Destination& destination);
  base::Result<void> edit_destination(const ServiceId& id, const Destination& destination);
  base::Result<void> remove_destination(const ServiceId& id, const Destination& destination);

  base::Result<std::map<SyncRole, SyncSettings>> sync_daemons();
  base::Result<void> start_sync(SyncRole role, const SyncSettings& settings);
  /// A daemon that does not run is no error.
  base::Result<void> stop_sync(SyncRole role);

  base::Result<void> set_timeouts(const Timeouts& timeouts);

 private:
  Kernel(netlink::Socket socket, std::uint16_t family)
      : socket_(std::move(socket)), family_(family) {}

  netlink::Request request(std::uint8_t command, std::uint16_t flags = 0) const;
  base::Result<void> execute(const netlink::Request& message, std::string_view action);
  base::Result<void> change_service(std::uint8_t command, std::string_view verb,
                                    const Service& service);
  base::Result<void> change_destination(std::uint8_t command, std::string_view verb,
                                        const ServiceId& id, const Destination& destination);

  netlink::Socket socket_;
  std::uint16_t family_;
};

}  // namespace systole::ipvs
