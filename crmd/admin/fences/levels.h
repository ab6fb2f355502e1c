#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crmd/facts/fence_agents.h"
#include "crmd/facts/fence_routes.h"

namespace systole::crmd::fences {

/// How a new device relates to those that a node has already.
enum class Relation : std::uint8_t {
  kUnstated,
  kSecondSupply,  ///< both must cut the power
  kFallback,      ///< it is used when the others have failed
};

struct LevelDevice {
  std::string id;
  facts::FenceMethod method = facts::FenceMethod::kExternalPower;

  bool operator==(const LevelDevice&) const = default;
};

/// The fencing levels of one node. They are tried in order, and all devices of a level must
/// succeed.
class NodeLevels {
 public:
  /// Reads the node's levels. If it has none, its devices are arranged as add() would.
  NodeLevels(const facts::FenceRoutes& routes, std::string node);

  /// Whether the node has the device that a ping or kdump needs behind it. True for other methods.
  bool supports(facts::FenceMethod method) const;

  /// A power switch that the new `device` may have to work together with; empty if there is none.
  std::string possible_partner(const LevelDevice& device) const;

  /// kdump goes first and the watchdog last. A ping goes to the front of each level that cuts
  /// power. Adding a device again changes nothing. Errors: kUsage if `relation` does not fit.
  base::Result<void> add(const LevelDevice& device, Relation relation);

  /// Returns whether that has changed the configuration. A single device needs no levels, even with
  /// a watchdog, which the fencer tries last anyway. Errors: kTooLarge.
  base::Result<bool> write(xml::Element configuration) const;

  /// "node1 is fenced by a and b; if that fails, by c."
  std::string describe() const;

 private:
  using Level = std::vector<LevelDevice>;

  bool contains(const LevelDevice& device) const;
  void insert(const LevelDevice& device);
  void insert_ping(const LevelDevice& ping);
  base::Result<void> add_second_supply(const LevelDevice& device);
  base::Result<void> add_fallback(const LevelDevice& device);

  std::string node_;
  std::vector<Level> configured_;  ///< empty if the topology has nothing for the node
  std::vector<Level> levels_;
  /// The node has a ping or kdump, which must not be left to the fencer's own order.
  bool needs_levels_ = false;
};

/// Removes the levels that name this node as their target.
void remove_levels(xml::Element configuration, const std::string& node);

}  // namespace systole::crmd::fences
