#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "crmd/facts/sbd_settings.h"
#include "fencing/core/device_fault.h"
#include "fencing/core/event.h"
#include "lib/corosync_conf/settings.h"
#include "lib/model/snapshot.h"
#include "lib/xml/element.h"

namespace systole::crmd::facts {

/// The names of the configured nodes that run Corosync.
std::vector<std::string> cluster_nodes(const model::Snapshot& snapshot);

/// Whether the cluster fences by watchdog.
enum class Watchdog : std::uint8_t {
  kOff,  ///< stonith-watchdog-timeout does not turn it on
  kWorks,
  kAssumed,       ///< it counts, but the CIB has never run and so does not tell whether sbd does
  kNoSbd,         ///< have-watchdog is false
  kDisks,         ///< sbd has disks, so it keeps a node without quorum alive
  kNoDevice,      ///< sbd's watchdog is /dev/null
  kNotFollowing,  ///< SBD_PACEMAKER is off, so sbd does not follow the cluster's state
};

/// The id of the device that stands for the witness in a route. No resource can have it.
inline constexpr std::string_view kWitnessDevice = "the witness";

/// The circumstances of a fencing.
struct Situation {
  const std::vector<std::string>* executors = nullptr;  ///< null: all nodes but the target
  std::string_view broken_device{};
  /// The executors have quorum and the target cannot have it, so sbd resets the target.
  bool watchdog_proves = true;
  /// The target's plug is pulled, so its management controller does not answer either.
  bool power_lost = false;
  /// The faults that the fencers have reported count too, and not only the configuration.
  bool with_faults = false;
};

/// Whether `two_node` is in effect. Corosync turns it off if it contradicts other settings.
bool uses_two_node(const corosync_conf::Settings& corosync);

/// Whether a partition with quorum can be sure that the `absent` nodes have none. The fencer
/// decides alike, in cluster::expected_votes_allow_split().
bool quorum_is_exclusive(const corosync_conf::Settings& corosync, std::size_t absent);

/// The situation in which only the target has failed, with these settings if they are known.
Situation single_failure(const std::optional<corosync_conf::Settings>& corosync);

/// The same with the faults that the fencers know.
Situation failure_now(const std::optional<corosync_conf::Settings>& corosync);

/// Devices that must all succeed: one device, or one topology level.
using FenceRoute = std::vector<const fencing::Device*>;

/// Whether and how a node can be fenced, as far as the CIB tells. The fencer's own code
/// reads the CIB and chooses the routes. A device without a host list counts as able to fence every
/// node, because only the device knows better. Devices that are returned point into this object.
class FenceRoutes {
 public:
  FenceRoutes() = default;
  FenceRoutes(xml::Element cib, const std::vector<std::string>& nodes,
              const std::optional<SbdSettings>& sbd);

  /// What the fencer of each cluster node reads from the CIB, by node name.
  const std::map<std::string, fencing::Configuration>& fencers() const { return fencers_; }
  Watchdog watchdog() const { return watchdog_; }
  /// Whether a witness decides which of the two nodes goes on. They take no turns then.
  bool has_witness() const { return has_witness_; }
  /// Whether the witness also fences by itself, because it covers every resource.
  bool witness_suffices() const { return has_witness_ && uncovered_.empty(); }
  /// Whether the witness has let `node` go on alone already, so that it needs no further answer.
  bool is_sole(const std::string& node) const { return node == guards_.sole; }
  /// Why the witness would not let the peer of `target` go on; empty if it would, or if there is
  /// no witness. No device is used without that permission.
  std::string witness_refusal(const std::string& target, const Situation& situation) const;
  /// The configured length of a turn in a split of two nodes; zero if they take none.
  base::Milliseconds turn() const {
    return fencers_.size() == 2 ? fencers_.begin()->second.turn : base::Milliseconds();
  }
  /// The turns as the fencers take them. Slow devices stretch them.
  fencing::Schedule schedule() const {
    return fencers_.size() == 2 ? fencers_.begin()->second.schedule() : fencing::Schedule();
  }

  const std::vector<fencing::DeviceFault>& faults() const { return faults_; }
  /// Whether a later `cib` still has the same faults.
  bool has_faults_of(xml::Element cib) const;

  std::vector<fencing::Level> levels(const std::string& target) const;

  /// Each node that has a working device for `target`, with that device.
  std::vector<std::pair<std::string, const fencing::Device*>> offers(
      const std::string& target, const Situation& situation = {}) const;
  /// In the order in which they are tried. Empty if `target` cannot be fenced. Routes that cannot
  /// stop a running node are left out: those with kdump, and those with only a ping. A witness
  /// that suffices is the last route; offers() and configured_routes() never have it.
  std::vector<FenceRoute> routes(const std::string& target, const Situation& situation = {}) const;
  /// The same as if there were no witness.
  std::vector<FenceRoute> device_routes(const std::string& target,
                                        const Situation& situation = {}) const;
  /// Why routes() is empty.
  std::string obstacle(const std::string& target, const Situation& situation) const;
  /// The ping that the fencer can take for the fencing of `target` before it has tried a working
  /// device; null if there is none.
  const fencing::Device* false_success(const std::string& target, const Situation& situation) const;
  /// Whether `target` can be fenced, but not after its plug was pulled.
  bool needs_own_power(const std::string& target, Situation situation) const;

  /// The device with this id as some node has it; null if none may use it.
  const fencing::Device* find_device(std::string_view id) const;

  /// The ids of the devices that are configured for `target`, by route, whether they work or not.
  std::vector<std::vector<std::string>> configured_routes(const std::string& target) const;

 private:
  /// What the witness's guards on the online nodes report.
  struct GuardStates {
    std::map<std::string, std::string> obstacles;  ///< why a node cannot go on alone, by its name
    std::string sole;

    bool operator==(const GuardStates&) const = default;
  };

  static GuardStates read_guard_states(xml::Element cib);
  std::vector<FenceRoute> planned_routes(const std::string& target,
                                         const Situation& situation) const;
  FenceRoute guards(const fencing::Configuration& fencer, const std::string& target) const;
  std::string fault_of(const std::string& executor, const fencing::Device& device,
                       const std::string& target, const Situation& situation) const;
  std::string refusal(const fencing::Device& device, const std::string& target,
                      const Situation& situation) const;

  std::map<std::string, fencing::Configuration> fencers_;
  /// For a device and its target, another node for which the same outlet would be switched.
  std::map<std::pair<std::string, std::string>, std::string> shared_outlets_;
  fencing::Topology topology_;
  std::vector<fencing::DeviceFault> faults_;
  Watchdog watchdog_ = Watchdog::kOff;
  bool has_witness_ = false;
  std::vector<std::string> uncovered_;  ///< the resources that the witness does not cover
  GuardStates guards_;
};

/// A sentence about the nodes for which FenceRoutes::needs_own_power() holds.
std::string pulled_plug_text(const std::vector<std::string>& nodes);

/// The time before a device begins to fence a node, with the agent's own parameter `delay`.
struct FenceDelay {
  base::Milliseconds least{};
  base::Milliseconds most{};
};
FenceDelay fence_delay(const fencing::Device& device, const std::string& target);

}  // namespace systole::crmd::facts
