#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "fencing/core/clock.h"
#include "fencing/core/device.h"
#include "fencing/core/message.h"
#include "fencing/core/topology.h"
#include "fencing/core/turns.h"
#include "lib/base/watchdog_timeout.h"

namespace systole::fencing {

/// One run of an agent on this node.
using RunId = base::Id<struct RunTag, std::uint64_t>;

/// Names a timer of the core; equal keys are the same timer.
struct TimerKey {
  enum class Kind {
    kAnswers,
    kTotal,
    kAttempt,
    kDelay,
    kSilence,
    kWatchdog,
    kPoll,
    kTurn,
    kPreflight,
    kRecheck,
    kRetry,
    kSurvey,
    kWitness
  };
  Kind kind = Kind::kTotal;
  std::string operation;
  std::uint64_t number = 0;
  auto operator<=>(const TimerKey&) const = default;
};

/// See witness.h.
enum class WitnessUse : std::uint8_t {
  kNone,
  kChoosesWinner,  ///< some resource needs a power device
  kFences,
};

/// The configuration as far as fencing is concerned; the last one stays in force while the CIB
/// cannot be read.
struct Configuration {
  bool read = true;                     ///< false before the CIB was read for the first time
  std::vector<Device> devices;          ///< those that may run on this node
  std::vector<Device> libvirt_hosts{};  ///< also those of other nodes; see other_hosts.h
  std::vector<Level> levels;
  NodeAttributes node_attributes;
  std::map<std::string, std::uint32_t> node_ids;  ///< Corosync's numbers by node name
  base::WatchdogTimeout watchdog_timeout;
  bool watchdog_configured = false;  ///< the device "watchdog" is a resource, here or elsewhere
  milliseconds turn{0};              ///< see turns.h; zero if the nodes take no turns
  Schedule needs{};                  ///< see turn_needs.h
  WitnessUse witness = WitnessUse::kNone;

  Schedule schedule() const { return make_schedule(turn, needs); }
  bool operator==(const Configuration&) const = default;
};

// Events.

struct ConfigurationChanged {
  Configuration configuration;
};
/// Follows ConfigurationChanged, and also comes alone when a change does not concern fencing.
struct VersionRead {
  ConfigurationVersion version;
  std::string devices{};  ///< cib::fence_devices_digest()
};
/// sbd on this node has begun or ceased to follow the CIB.
struct SbdChanged {
  bool follows = false;
};
/// This node's standing by the CIB. It precedes the ViewChanged that leaves this node alone: later,
/// each side stops and starts resources by itself, and that must not change who wins.
struct StandingRead {
  Standing standing = Standing::kIdle;
};
/// While a held run (split.h) has no turn, this precedes each successful AgentFinished.
struct ServiceNetworkRead {
  bool is_lost = false;
};
/// The members of the fencers' group. `joined` holds those that are new, also when an earlier
/// process of the same node left at the same moment.
struct ViewChanged {
  std::set<NodeNumber> members;
  std::set<NodeNumber> joined;
};
/// votequorum's word of this node's partition.
struct QuorumChanged {
  bool quorate = false;
  bool two_node = false;  ///< each of two nodes has quorum alone, and both may have it at once
  std::set<NodeNumber> members;
  /// The expected votes were lowered so far that the absent nodes may have quorum as well.
  bool split_possible = false;
  /// How much later than this node a lost one may learn that it has no quorum.
  std::chrono::milliseconds device_sync_timeout{};
};
struct Delivered {
  Delivery delivery;
};
struct FenceRequested {
  Token token;
  std::string id;  ///< for the new operation; unique over the cluster
  std::string target;
  Action action = Action::kReboot;
  FenceOrder order;
  std::string client;
  std::string client_id;
  std::string sudo_user{};
};
struct ConfirmRequested {
  Token token;
  std::string id;
  std::string target;
  std::string client;
  std::string client_id;
  std::string sudo_user{};
};
struct CleanupRequested {
  Token token;
  std::string target;
};
/// Run a device of this node: list, monitor, status.
struct ExecRequested {
  Token token;
  std::string device;
  Action action = Action::kMonitor;
  std::string target;
  milliseconds timeout{60000};
  bool is_test = false;  ///< the agent must run exactly this action now; see monitors.h
};
/// Which devices of this node can do `action` on `target` (all devices for an empty target).
struct QueryRequested {
  Token token;
  std::string target;
  Action action = Action::kOff;
};
/// An agent's metadata was read, or cannot be.
struct AgentDescribed {
  std::string agent;
  AgentCapabilities capabilities;
};
struct DeviceRegistered {
  Device device;
};
struct DeviceRemoved {
  std::string id;
};
struct LevelAdded {
  Level level;
};
struct LevelRemoved {
  LevelTarget target;
  int index = 0;
};
struct AgentFinished {
  RunId run;
  ActionResult result;
};
/// The answer to AskGuard.
struct GuardAnswered {
  std::string operation;
  bool deposes = false;  ///< as in the question
  bool says_yes = false;
  std::string obstacle{};  ///< a clause; empty if the guard only needs time
};

struct TimerFired {
  TimerKey timer;
};

using Event =
    std::variant<ConfigurationChanged, ViewChanged, Delivered, FenceRequested, ConfirmRequested,
                 CleanupRequested, ExecRequested, QueryRequested, AgentDescribed, DeviceRegistered,
                 DeviceRemoved, LevelAdded, LevelRemoved, AgentFinished, TimerFired, QuorumChanged,
                 VersionRead, SbdChanged, StandingRead, ServiceNetworkRead, GuardAnswered>;

/// An event with what the world adds to it.
struct Input {
  SteadyTime steady;
  WallTime wall;
  std::uint64_t random = 0;
  Event event;
};

}  // namespace systole::fencing
