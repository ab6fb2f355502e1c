#pragma once

#include <string>
#include <vector>

#include "lib/base/duration.h"
#include "lib/netlink/addresses.h"
#include "lib/netlink/routes.h"

namespace systole::witness {

/// Linux deletes a route together with its preferred source address. If that is a leased address,
/// as with IPsrcaddr, a hold would take the node off the network. This puts such routes back:
/// without their source while the address is gone, and as they were when it has returned.
class SavedRoutes {
 public:
  /// `socket` outlives this. `notes` are those of the previous guard's board.
  SavedRoutes(netlink::Socket& socket, const std::vector<std::string>& notes);

  /// `present` and `expired` are the leased addresses that the kernel has and lacks.
  void follow(const std::vector<netlink::InterfaceAddress>& present,
              const std::vector<netlink::IpAddress>& expired);
  void add_notes(std::vector<std::string>& notes) const;

 private:
  struct Saved {
    netlink::Route route;
    bool lacks_source = false;  ///< the kernel has a stand-in for it, or should have
  };

  void save(const std::vector<netlink::InterfaceAddress>& present);

  netlink::Socket& socket_;
  std::vector<Saved> saved_;  ///< attached networks first, because the gateways are in them
  base::Milliseconds next_save_{};
  bool has_failed_ = false;  ///< the last listing; a failure is logged once
};

}  // namespace systole::witness
