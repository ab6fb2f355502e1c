#pragma once

#include <map>
#include <optional>
#include <vector>

#include "crmd/tickler/core/reset_schedule.h"
#include "crmd/tickler/core/update.h"
#include "lib/base/ids.h"

namespace systole::tickler {

/// A list that has no holder for so long is dropped.
inline constexpr std::chrono::hours kUnheldListLifetime{24};

/// One node's copy of the lists of connections, of which there is one for each service address.
///
/// The node that holds an address keeps its list. The list consists of the connections that exist
/// on that node, and of the lost ones: those that were in the list, or that another node adds, but
/// that do not exist there. The holder resets the lost ones, and only then removes them. They thus
/// survive a second failover, and a node that gets its address back resets no connection that it
/// still has.
///
/// A wrong entry does no harm, so the copies need not be equal at every moment.
class Lists {
 public:
  /// This node has got the address.
  void hold(const Address& address, Milliseconds now);
  /// The address has left this node. Call note_sample() before this, for the final list.
  void release(const Address& address, Milliseconds now);
  /// `live` are all connections of a held address that exist on this node.
  void note_sample(const Address& address, Connections live);

  /// For the messages of other nodes.
  void receive(base::NodeNumber sender, const Update& update, Milliseconds now);
  void note_departure(base::NodeNumber node, Milliseconds now);
  /// A node has joined, and needs the lists. Each holder sends its own. One node should also send
  /// those that have no holder.
  enum class Share : std::uint8_t { kOwnLists, kAlsoUnheldLists };
  void note_arrival(Share share);
  void drop_old_lists(Milliseconds now);

  /// These four are those of ResetSchedule. They leave out an address that another node holds too,
  /// because the connections of that node are alive. Take a sample just before take_due().
  void note_listeners(const Address& address, const Ports& ports, Milliseconds now);
  bool has_due_round(Milliseconds now) const;
  std::map<Address, Connections> take_due(Milliseconds now);
  std::optional<Milliseconds> next_step() const;

  /// The messages to multicast, in this order.
  std::vector<Update> take_updates();
  /// The addresses that this node has held and that another one now serves. The sockets that they
  /// have left here are dead, and would confuse a later connection with the same ports. Each
  /// address comes with the ports to spare for now, because an aborted socket can reset its client.
  std::map<Address, Ports> take_moved();

  /// Empty for an unknown address.
  const Connections& list_of(const Address& address) const;

 private:
  /// What exists only while this node holds the address.
  struct Holding {
    Connections live;
    ResetSchedule resets;
    bool is_changed = false;    ///< the list may need an update
    bool is_announced = false;  ///< the others have got the whole list
    Ports waiting_ports;        ///< those of the last update
  };
  struct Entry {
    Connections list;  ///< as the other nodes know it
    std::optional<Holding> holding;
    std::map<base::NodeNumber, Ports> other_holders;  ///< each with its waiting ports
    bool may_have_leftovers = false;
    std::optional<Ports> spared_ports;  ///< by the last take_moved() since the address has left
    Milliseconds last_news{};

    bool may_reset() const { return holding && other_holders.empty(); }
  };

  void publish(const Address& address, Entry& entry, Holding& holding);

  std::map<Address, Entry> entries_;
  std::vector<Update> updates_;
};

}  // namespace systole::tickler
