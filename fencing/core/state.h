#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "fencing/core/device_state.h"
#include "fencing/core/effect.h"
#include "fencing/core/event.h"
#include "fencing/core/split_state.h"

namespace systole::fencing {

/// A device with what this node knows about it.
struct LocalDevice {
  Device device;
  bool from_cib = false;
  bool from_api = false;
  bool verified = false;     ///< the last monitor succeeded
  bool list_failed = false;  ///< the agent's list does not work; ask for the status instead
  std::vector<std::string> listed;
  std::optional<SteadyTime> listed_at;
  DeviceHealth health{};
};

// What a run of an agent is for.
struct RunForAttempt {
  std::string operation;
  std::uint32_t attempt = 0;
};
struct RunForClient {
  Token token;
};
struct RunForList {};  ///< refresh the device's list of targets
struct RunForStatus {
  std::uint64_t check = 0;
};
/// Asks whether the target of a delayed run is off already.
struct RunForDelay {
  RunId delayed;
  std::size_t other_hosts_asked = 0;  ///< including this run's; see other_hosts.h
};
/// Switches a node on after its fencing has been reported.
struct RunForPowerOn {};
/// See monitors.h. Nobody waits for the result if the token is zero.
struct RunForMonitor {
  Token token;
  bool is_recheck = false;
};
/// See scouts.h.
struct RunForScout {
  std::string operation;
};
/// It was under way when the watchdog ended its operation; see watchdog_race.h.
struct RunForLostRace {};
/// See watchdog_race.h.
struct RunForRace {
  std::string operation;
};
using RunPurpose =
    std::variant<RunForAttempt, RunForClient, RunForList, RunForStatus, RunForDelay, RunForPowerOn,
                 RunForMonitor, RunForScout, RunForRace, RunForLostRace>;

/// An agent's run on this node, from asking for it to its result: delay, queue, tries.
struct Run {
  RunId id;
  RunPurpose purpose;
  std::string device;
  Action action = Action::kOff;
  std::string target;
  milliseconds timeout{0};
  enum class Phase { kDelayed, kQueued, kRunning } phase = Phase::kQueued;
  int tries = 0;
  std::optional<SteadyTime> first_start;
  std::optional<Device> definition{};  ///< used instead of the device's current one, if set
  bool may_retry = true;  ///< false in a turn, because a second try could fall into the peer's
  bool then_on = false;   ///< this "off" is the first half of a reboot
  bool rests = false;     ///< it is queued, and gives a busy device time before its next try
  std::string account{};  ///< with which its agent was started
};

/// Finding out which devices of this node can do `action` on `target`.
struct Check {
  std::uint64_t id = 0;
  std::string target;
  Action action = Action::kOff;
  std::variant<std::string, Token> asker;  ///< an operation's id, or a client's query
  bool postponed = false;                  ///< until this node knows its devices
  std::set<std::string> waiting_for;       ///< devices whose list or status runs
  std::vector<std::string> capable;        ///< devices that said yes
};

struct Self {
  NodeNumber number;
  std::string name;
  Incarnation incarnation{};
  base::ProtocolRange protocol = base::kSupportedProtocol;  ///< the levels that this fencer offers
};

/// A device as the CIB defines it.
struct VersionedDevice {
  Device device;
  ConfigurationVersion since;  ///< the first version in which this fencer has seen it so
};

/// See unfencing.h.
struct ReadVersion {
  std::optional<ConfigurationVersion> version;  ///< unset for a fencer that reads no CIB
  std::map<std::string, VersionedDevice> devices;
  std::string digest{};  ///< of the parameters of all devices
};

/// A run of the device "watchdog": waiting for the end of its target.
struct WatchdogWait {
  NodeNumber target;
  std::string incarnation;  ///< which is to end; empty while it was never seen
  milliseconds time{0};     ///< after which a lost target has been reset
  std::uint64_t proof = 0;  ///< while that time runs: names this stretch of it
};

/// What fencing by watchdog goes by.
struct Watchdogs {
  QuorumChanged quorum;
  /// The other node left while two_node was set and has not been a member since. It still has that
  /// setting, and with it quorum, even if a reload has turned two_node off here.
  bool peer_left_under_two_node = false;
  /// sbd on this node follows the CIB. The shell clears it until the controller has confirmed that.
  bool sbd_follows = true;
  std::map<NodeNumber, Incarnation> incarnations;  ///< of nodes, as they told last
  std::map<RunId, WatchdogWait> waits;
};

/// The exchange after a membership change; see sync.h.
struct SyncProgress {
  bool complete = false;
  std::set<NodeNumber> members;           ///< without those that are left out
  std::set<NodeNumber> left_out;          ///< members of the group that said nothing for too long
  std::set<NodeNumber> component;         ///< members known to hold the same as we do
  std::optional<std::uint64_t> exchange;  ///< named by the first mark after the change
  std::map<NodeNumber, SyncMessage> received;
  std::vector<Delivery> carried;  ///< held back since before the last change
  std::vector<Delivery> backlog;  ///< held back since the last change
};

/// The choice of a protocol level; see negotiation.h.
struct Negotiation {
  std::map<NodeNumber, OfferMessage> offers;   ///< of the current or last exchange
  std::optional<base::ProtocolChoice> choice;  ///< unset until all members have made an offer
  bool incumbent = false;  ///< this fencer has completed an exchange and had quorum
  bool excluded = false;   ///< it has no level in common with the others and ignores all events
};

/// Everything a fencer knows. Only `operations` and `history` are replicated.
struct State {
  Self self;
  Configuration configuration;
  ReadVersion read_version;
  Topology topology;
  std::vector<Level> api_levels;
  std::map<std::string, LocalDevice> devices;
  std::map<NodeNumber, std::string> names;

  std::vector<Operation> operations;  ///< in the order of their requests
  History history;
  SyncProgress sync;
  Negotiation negotiation;
  std::set<std::string> answers_due;  ///< owned operations that wait no longer for all answers
  Failures failures;

  std::map<RunId, Run> runs;
  std::uint64_t last_run = 0;
  std::map<std::uint64_t, Check> checks;
  std::uint64_t last_check = 0;
  Watchdogs watchdogs;
  Split split;
  DeviceWatch device_watch;
  MemberWatch member_watch;
};

/// All of history with what is running, as clients see it; `target` empty for all.
std::vector<HistoryEntry> visible_history(const State& state, const std::string& target);

/// The name of a node by its Corosync number, as far as known.
std::optional<std::string> node_name(const State& state, NodeNumber number);

/// The other way round; zero when it is unknown.
NodeNumber node_number(const State& state, const std::string& name);

/// The name by which the cluster knows the node that a client means: host names are the same in any
/// case. That of a stranger stays as it is.
std::string known_spelling(const State& state, const std::string& name);

/// What the handlers of one event share.
struct Context {
  State& state;
  const Input& input;
  Effects& effects;

  void emit(Effect effect) { effects.push_back(std::move(effect)); }
  void log(base::LogLevel level, std::string text) {
    emit(LogLine{.level = level, .text = std::move(text)});
  }
};

}  // namespace systole::fencing
