#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>

#include "fencing/witness/core/identity.h"
#include "fencing/witness/core/lease.h"
#include "fencing/witness/core/observation.h"
#include "fencing/witness/core/record_view.h"
#include "fencing/witness/core/rights.h"
#include "lib/model/witness.h"

namespace systole::witness {

inline constexpr Milliseconds kLongestGuardTick{250};

struct Tick {};
struct Asked {
  model::GuardRequest request = model::GuardRequest::kTake;
  std::string mirror{};  ///< of kWriteAlone, and perhaps of kOverride
};
using Event = std::variant<Tick, Asked, PeerMessage, RecordResult>;

/// The shell stores memory() and promises() for its next process before it acts on this.
struct Decision {
  std::optional<RecordCall> call{};
  std::optional<PeerMessage> message{};  ///< the shell repeats the last one when the peer joins
  bool says_yes = false;                 ///< to the request of this step
  bool must_reset = false;               ///< this node was fenced, and still has services
  bool needs_lease = true;               ///< the peer could take over when it ends
  Milliseconds lease_end{};
  Milliseconds address_end{};             ///< see Lease::address_end()
  Milliseconds tick = kLongestGuardTick;  ///< the shell makes a step at least this often
  bool probes_corosync = false;  ///< the shell tests whether this node's Corosync still answers
  std::string successor{};       ///< the shell changes to the settings with this id
  bool is_active = false;        ///< something runs here that the lease is for
  model::WitnessReport report{};
};

/// Decides which rights this node wants, and when it may fence its peer. Rights and Lease have the
/// two protocols that keep this safe. doc/internals/witness.md has the numbered rules.
class Guard {
 public:
  /// `run_id` must differ from that of each earlier guard of this node.
  Guard(const std::string& run_id, Milliseconds now, Promises promises, BootMemory memory);

  Decision step(const Observation& seen, const Event& event);

  Promises promises() const;
  BootMemory memory() const;

 private:
  struct Wish {
    Milliseconds since{};
    Milliseconds until{};
  };

  void observe();
  void on(const Tick&) {}
  void on(const Asked& asked);
  void on(const PeerMessage& message);
  void on(const RecordResult& result);

  void wish(std::string_view right);
  void renew_wishes();
  void wish_for_left_copies();
  void follow_rights();
  RightSet settled_rights() const;
  RightSet due_rights() const;
  bool is_turn_to_be_sole() const;
  bool needs_win(std::string_view mirror) const;
  bool goes_first() const;
  bool suspects_own_sending() const;
  std::optional<Record> record_to_write() const;
  void unlist_own_copies(Record& next) const;
  void remove_replaced_node(Record& next) const;
  void divide_all_rights(Record& next) const;
  void update_own_entry(Record& next, bool is_written) const;

  bool answer(const Asked& asked);
  std::optional<PeerMessage> message_to_send();
  model::WitnessReport report() const;
  std::string new_token();

  bool is_sole() const { return rights_.owns(kSoleRight); }
  bool may_rely_on_lease() const;
  /// Only this node can give the peer a new lease, and it knows when the last one ends.
  bool confines_peer() const { return is_sole() && may_rely_on_lease() && peer_lease_.known_end(); }
  bool needs_lease() const;
  Milliseconds term() const;
  Milliseconds peer_term() const;
  std::string trouble() const;
  Identity::Contact contact() const { return {seen_.now, hears_peer(), is_sole()}; }
  bool is_barred(std::string_view right) const;
  bool is_stale() const;
  bool is_clear() const;
  CopyState copy_state(std::string_view mirror) const;
  bool hears_peer() const {
    return lease_.is_peer_present(seen_.now) && seen_.is_peer_member == true;
  }
  bool is_active() const { return running_.value_or(0) + seen_.in_kernel > 0; }
  /// The guard may have missed the last stops before the controller's end.
  std::int64_t weight() const { return (is_leaving_ ? 0 : running_.value_or(0)) + seen_.in_kernel; }
  bool could_serve() const { return weight() > 0 || !(seen_.is_drained || is_stale()); }
  bool goes_on() const { return weight() > 0 || (could_serve() && !is_leaving_); }

  std::string run_id_;
  std::uint64_t tokens_ = 0;
  Observation seen_;
  Rights rights_;
  Lease lease_;
  PeerLease peer_lease_;
  Identity identity_;
  RecordView record_;
  std::map<std::string, Wish, std::less<>> wishes_;  ///< by right
  /// The mirrors whose other copy is known to have every write: DRBD has compared the copies, and
  /// this one has not been usable alone since.
  std::set<std::string, std::less<>> compared_;

  // BootMemory has these three.
  std::optional<std::int64_t> running_;
  bool is_leaving_;
  bool is_peer_unguarded_;

  std::optional<PeerMessage> peer_;  ///< the last one received
  Milliseconds peer_heard_at_{};
  PeerMessage sent_;
  /// When the peer joined Corosync; nothing once its guard has spoken.
  std::optional<Milliseconds> peer_unheard_since_;
  /// When this node was last cut off itself; nothing if the peer has answered since.
  std::optional<Milliseconds> cut_off_at_;

  // The fencing of either node.
  Milliseconds withholds_until_{};
  std::string deposed_;   ///< see Promises
  std::string accepted_;  ///< see PeerMessage::accepts
  bool must_reset_ = false;
};

}  // namespace systole::witness
