#pragma once

#include <list>
#include <map>

#include "crmd/tickler/core/connection.h"
#include "lib/daemon/event_loop.h"
#include "lib/process/unique_fd.h"

namespace systole::tickler {

/// Sends rounds of tickles, in bursts that fit the queues of a network card. Every connection gets
/// the first variant before any gets the second.
///
/// The tickles take the node's routes and pass its firewall, which then accepts the answers.
class Sender {
 public:
  /// `loop` outlives this.
  explicit Sender(daemon::EventLoop& loop) : loop_(loop) {}

  /// `link` is the interface that has the address. Needs CAP_NET_RAW and CAP_NET_ADMIN.
  void send(const Address& address, int link, Connections connections);
  /// Drops what has not been sent for the address.
  void cancel(const Address& address);

 private:
  struct Round {
    Address address;
    int link = 0;
    Connections connections{};
    process::UniqueFd socket{};
    int variant = 0;
    std::size_t next = 0;     ///< the index of the next connection
    bool has_warned = false;  ///< of a tickle that could not be sent
  };

  void send_bursts();
  void send_burst();
  static void send_next(Round& round);
  void untrack();

  daemon::EventLoop& loop_;
  std::list<Round> rounds_;
  std::map<Address, Connections> tickled_;  ///< since the last untrack()
  daemon::Timer burst_;
  daemon::Timer untrack_;
};

}  // namespace systole::tickler
