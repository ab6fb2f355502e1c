#pragma once

#include <optional>
#include <set>
#include <string>
#include <variant>

#include "fencing/witness/core/memory.h"
#include "fencing/witness/core/messages.h"
#include "fencing/witness/core/record.h"
#include "lib/model/witness.h"

namespace systole::witness {

/// The shell makes a step at least this often.
inline constexpr Milliseconds kGuardTick{250};

/// The shell makes an observation after it has received the event of a step.
struct Observation {
  Milliseconds now{};  ///< since the boot, including the time in which the machine was suspended
  std::string name{};  ///< of this node; empty until Corosync has run
  std::string id{};    ///< of the record
  bool is_armed = true;
  bool has_carrier = true;               ///< on the interface that leads to the witness
  std::optional<bool> is_peer_member{};  ///< nothing while Corosync does not run
  bool has_manager = false;              ///< the controller runs
  bool is_drained = false;
  bool is_stale = false;       ///< see model::WitnessReport
  std::int64_t running = 0;    ///< the resources that are active or starting here, by the CIB
  std::int64_t in_kernel = 0;  ///< the leased addresses, also expired ones, and the DRBD primaries
  /// The configured mirrors that this node's DRBD does not show as connected, with two current
  /// copies. Nothing until the CIB has been read.
  std::optional<std::set<std::string>> unsynced{};
  std::optional<Promises> saved{};  ///< on the disk; nothing during a write and after a failed one
};

struct Tick {};
struct Asked {
  model::GuardRequest request = model::GuardRequest::kTake;
  std::string mirror{};  ///< of kWriteAlone
};
using Event = std::variant<Tick, Asked, PeerMessage, RecordResult>;

/// The shell stores memory() and promises() for its next process before it acts on this.
struct Decision {
  std::optional<RecordCall> call{};
  std::optional<PeerMessage> message{};  ///< the shell repeats the last one when the peer joins
  bool says_yes = false;                 ///< to the request of this step
  bool must_reset = false;               ///< this node was fenced, and still has services
  Milliseconds lease_end{};
  bool is_active = false;  ///< something runs here that needs the lease
  model::WitnessReport report{};
};

/// Decides whether this node may serve, and whether it may go on alone.
///
/// doc/internals/witness.md has the numbered rules. Change the models in tests/models before you
/// change them here.
class Guard {
 public:
  /// `run_id` must differ from that of each earlier guard of this node.
  Guard(std::string run_id, Milliseconds now, Promises promises, BootMemory memory);

  Decision step(const Observation& seen, const Event& event);

  const Promises& promises() const { return promises_; }
  const BootMemory& memory() const { return memory_; }

 private:
  void observe();
  void settle_debts();
  void on(const Tick&) {}
  void on(const Asked& asked);
  void on(const PeerMessage& message);
  void on(const RecordResult& result);
  void follow_questions(const PeerMessage& message);
  void follow_waivers(const PeerMessage& message);
  void follow_wishes();
  void want();
  void extend_lease(Milliseconds asked_at);
  std::optional<std::string> holder_to_write() const;
  bool answer(const Asked& asked);
  std::optional<PeerMessage> message_to_send();
  model::WitnessReport report() const;
  std::string new_token();

  bool is_sole() const { return memory_.holds || memory_.is_granted || promises_.overrides; }
  bool owes() const { return !memory_.is_past_settled || !memory_.owed.empty(); }
  bool is_clear() const;
  bool is_wanted() const { return seen_.now < wanted_until_; }
  bool has_waived() const { return !promises_.waiver.empty(); }
  bool is_bound() const { return has_waived() || is_waiver_on_disk_; }
  bool has_witness() const { return seen_.is_armed && record_.trouble(seen_.now).empty(); }
  bool record_names_peer() const {
    return !record_.holder().empty() && record_.holder() != seen_.name;
  }
  bool hears_peer() const {
    return seen_.now < peer_present_until_ && seen_.is_peer_member == true;
  }
  bool goes_on() const { return weight() > 0 || !(seen_.is_drained || memory_.is_leaving); }
  Milliseconds lease_end() const { return Milliseconds(memory_.lease_end.value_or(0)); }
  bool is_active() const { return memory_.running.value_or(0) + seen_.in_kernel > 0; }
  /// The guard may have missed the last stops before the controller's end.
  std::int64_t weight() const {
    return (memory_.is_leaving ? 0 : memory_.running.value_or(0)) + seen_.in_kernel;
  }

  std::string run_id_;
  std::uint64_t tokens_ = 0;
  Promises promises_;
  BootMemory memory_;
  RecordView record_;
  Observation seen_;
  /// A boot could bring these back, although they have ended.
  bool is_override_on_disk_ = false;
  bool is_waiver_on_disk_ = false;

  PeerMessage peer_;  ///< the last one received
  PeerMessage own_;
  PeerMessage sent_;
  Milliseconds next_question_{};
  Milliseconds peer_present_until_{};
  /// When the peer joined Corosync; nothing once its guard has spoken.
  std::optional<Milliseconds> peer_unheard_since_;
  bool must_reset_ = false;

  Milliseconds wanted_since_{};
  Milliseconds wanted_until_{};
  Milliseconds withholds_until_{};
  /// No question that the peer has asked after this time has been or can have been confirmed.
  Milliseconds peer_unconfirmed_since_;
  /// When this node was last cut off itself; nothing if the peer has answered since.
  std::optional<Milliseconds> cut_off_at_;
};

}  // namespace systole::witness
