#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "crmd/core/wire/effect.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/types.h"

namespace systole::cib {
class Document;
class Schemas;
}  // namespace systole::cib

namespace systole::crmd {

namespace interlock {
struct Ledger;
}

struct ControllerState;

/// A node as the controllers know it.
struct NodeView {
  NodeNumber number;
  std::string name;
  bool in_cluster = false;  ///< a member of Corosync
  bool controller = false;  ///< its controller is in the group and has the replica
};

/// A resource that may be running on a node, by the interlock's ledger.
struct ClaimView {
  std::string node;
  std::string resource;
  std::string agent;
  bool promoted = false;
  bool pinned = false;   ///< an operation may still start it
  bool assumed = false;  ///< nobody has looked since the ledger was lost
  bool deleted = false;  ///< it is no longer configured
  bool node_down = false;
};

/// The controller of one node: CIB replica, membership, attributes, coordinator and transitions, as
/// a deterministic state machine without clock, network or disk. The same events with the same
/// times give the same effects, bit for bit.
///
/// `step` must be called for one event after the other, and the effects of one step carried out in
/// order before the next step. The first event is Started.
class Controller {
 public:
  /// `schemas` validate changes of the CIB and must outlive the controller; null: no validation.
  explicit Controller(const cib::Schemas* schemas);
  ~Controller();
  Controller(const Controller&) = delete;
  Controller& operator=(const Controller&) = delete;

  Effects step(const Event& event, const Now& now);

  /// The replica. Valid until the next step; a controller that has not joined shows what it has
  /// from disk.
  const cib::Document& document() const;

  /// All configured and known nodes, by number.
  std::vector<NodeView> nodes() const;
  std::optional<NodeNumber> coordinator() const;
  bool quorate() const;

  /// Of the configuration in the replica (Stamp::generation).
  std::uint64_t generation() const;

  /// How often the configuration was replaced by that of another member.
  std::uint64_t replaced_configurations() const;

  /// The bytes that a change of node attributes by a pattern takes in messages at most: it becomes
  /// one change of each attribute that there is or that is on its way.
  std::size_t size_by_pattern(const AttributeRequest& change) const;

  /// Nothing during a round.
  std::optional<std::vector<ClaimView>> claims() const;
  /// The cluster nodes whose claims are not known.
  std::vector<std::string> unknown_nodes() const;
  /// Its rules are those of the configuration once the controller has been synchronized.
  const interlock::Ledger& ledger() const;
  /// Whether this node had quorum by itself before its cluster services were restarted, and no
  /// other node can have run services since. Corosync then need not wait for all nodes.
  bool resumes_alone() const;
  /// Whether services may go on running on this node after the cluster manager has ended.
  bool keeps_services() const;
  /// Joined, and the replica is that of the group.
  bool synchronized() const;

 private:
  std::unique_ptr<ControllerState> state_;
};

}  // namespace systole::crmd
