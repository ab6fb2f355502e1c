#pragma once

#include <string>
#include <vector>

#include "agents/guard/saved_routes.h"
#include "agents/native/ip/claims.h"
#include "lib/netlink/socket.h"
#include "lib/witness/board.h"

namespace systole::witness {

/// Gives the addresses of ocf:systole:ip the lifetime of the lease, removes them in a hold, and
/// restores them afterwards. The agent's claims say which addresses these are, and its lock keeps a
/// renewal from bringing back an address that a stop has just removed.
class LeasedAddresses {
 public:
  /// `socket` outlives this. `notes` are those of the previous guard's board.
  LeasedAddresses(netlink::Socket& socket, std::string state_directory,
                  const std::vector<std::string>& notes);

  /// An address that needs no lease becomes permanent again. Returns whether one was restored.
  bool follow(const Board& board);

  /// The next follow() announces all addresses.
  void announce_again();

  /// Includes those that have expired.
  std::size_t count() const { return leased_.size(); }
  /// The interfaces that have them.
  std::vector<int> links() const;
  void add_notes(std::vector<std::string>& notes) const;

 private:
  struct Leased {
    netlink::InterfaceAddress entry;
    base::Milliseconds expires{};
    int announcements = 0;  ///< that are still due
  };
  using Entries = std::vector<netlink::InterfaceAddress>;

  bool follow_claim(const Board& board, native::ip::Claim& claim, const Entries& present,
                    bool is_locked);
  void renew(Leased& leased, std::uint32_t lifetime, bool is_locked);
  bool restore(Leased& leased, native::ip::Claim& claim, std::uint32_t lifetime);
  void follow_routes(const Entries& present);
  void announce();

  netlink::Socket& socket_;
  std::string state_directory_;
  native::ip::Claims claims_;  ///< as last read
  std::vector<Leased> leased_;
  SavedRoutes routes_;
};

}  // namespace systole::witness
