#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "lib/cluster/cluster.h"
#include "lib/cluster/fragments.h"
#include "tests/simulation/votequorum.h"
#include "tests/simulation/world.h"

namespace systole::simulation {

using base::NodeNumber;

enum class GroupName : std::uint8_t { kControllers, kFencers, kGuards };

/// A process as the client libraries of Corosync call it. The calls must only queue work.
class CorosyncClient {
 public:
  virtual ~CorosyncClient() = default;
  virtual void on_piece(const cluster::Member& sender,
                        const std::shared_ptr<const std::string>& piece) = 0;
  virtual void on_view(const cluster::View& view) = 0;
  virtual void on_ring(const cluster::Ring& ring) = 0;
  virtual void on_quorum(const cluster::Quorum& quorum) = 0;
};

/// What Corosync does: one total order of messages in each ring, and the same messages delivered to
/// all who go on together before each change of members. A ring that has lost a member orders
/// nothing until the next one is formed.
class Network {
 public:
  /// The nodes have the numbers from 1. One more number is free for a change of the node list.
  Network(World& world, QuorumMode mode, std::uint32_t nodes);

  void start_node(NodeNumber node);
  void stop_node(NodeNumber node);

  /// Who can reach whom from now on: nodes with equal values, by their numbers from 1. Nodes that
  /// are left out at the end go with the first. It is noticed after a moment.
  void set_partition(std::vector<int> component_of);
  void heal() { set_partition(std::vector<int>(nodes_.size(), 0)); }
  /// Cuts `node` off. One side, which has the node `late`, notices that `lag` after the other.
  void isolate(NodeNumber node, NodeNumber late, Microseconds lag);
  /// For so long no ring orders a message, and none is formed.
  void stall(Microseconds time);
  /// Everybody reaches everybody, and has had the time to notice.
  bool is_whole() const;
  /// The node has no ring that delivers messages.
  bool is_broken(NodeNumber node) const { return !at(node).ring || at(node).ring->broken; }
  bool connected(NodeNumber a, NodeNumber b) const;

  /// `client` is called until it leaves or its node stops.
  cluster::Member join(NodeNumber node, GroupName group, CorosyncClient& client);
  void leave(NodeNumber node, GroupName group, cluster::LeaveReason reason);
  void send(NodeNumber node, GroupName group, std::string piece);

  /// What votequorum on `node` says. It has no members while Corosync has formed no ring there.
  const cluster::Quorum& quorum(NodeNumber node) const { return at(node).quorum; }
  /// Whether `node` is among the members of quorum(`of`).
  bool is_member(NodeNumber node, NodeNumber of) const;
  /// Since when its members have been the same.
  Microseconds stable_since(NodeNumber node) const { return at(node).stable_since; }
  /// When its ring was last formed from several rings.
  Microseconds merged_at(NodeNumber node) const { return at(node).merged_at; }
  /// Is called for each node whose quorum() has changed.
  void watch_quorum(std::function<void(NodeNumber)> changed) { watcher_ = std::move(changed); }

  /// Call recalculate() after a change to it.
  Votequorum& votequorum() { return votequorum_; }
  const Votequorum& votequorum() const { return votequorum_; }
  void recalculate(Microseconds delay);

  /// Controllers that have been given the same messages and views.
  struct Group {
    std::uint64_t id = 0;  ///< greater for later ones
    std::vector<NodeNumber> members;
  };
  /// The groups that have delivered everything since the last call.
  std::vector<Group> take_level_groups();

 private:
  static constexpr std::size_t kGroups = 3;

  struct Entry {
    enum class Kind : std::uint8_t { kPiece, kJoin, kLeave };
    Kind kind = Kind::kPiece;
    std::size_t group = 0;
    cluster::Member member{};
    cluster::LeaveReason reason = cluster::LeaveReason::kLeft;
    std::shared_ptr<const std::string> piece{};
  };
  struct Ring {
    cluster::Ring id;
    std::vector<NodeNumber> members;
    std::deque<Entry> log;
    bool broken = false;
    std::uint64_t group_id = 0;
    bool unchecked = false;  ///< the controllers got something since take_level_groups()
  };
  struct Seat {
    std::vector<cluster::Member> members;  ///< of the group, as far as this node has delivered
    CorosyncClient* client = nullptr;
    cluster::Member self;
  };
  struct Node {
    NodeNumber number;
    bool running = false;
    std::shared_ptr<Ring> ring;
    std::size_t delivered = 0;  ///< entries of the ring's log
    Microseconds delivery_at{};
    std::deque<Entry> outbox;  ///< not ordered yet
    bool token_due = false;
    std::array<Seat, kGroups> seats;
    cluster::Quorum quorum;
    Microseconds stable_since{};
    Microseconds merged_at{};
  };

  Node& at(NodeNumber node) { return nodes_[node.value() - 1]; }
  const Node& at(NodeNumber node) const { return nodes_[node.value() - 1]; }
  static CorosyncClient* joined_client(const Seat& seat);

  void submit(Node& node, Entry entry);
  void await_token(Node& node);
  void order(Node& node);
  void deliver_next(Node& node);
  void apply(Node& node, const Entry& entry);
  void reconfigure();
  void flush(const std::vector<Node*>& together);
  void form(const std::vector<Node*>& component);
  void announce(Node& node, std::size_t group, const std::vector<cluster::Member>& members);
  void update_quorum(Node& node, const std::vector<NodeNumber>& members);

  World& world_;
  QuorumMode mode_;
  Votequorum votequorum_;
  std::vector<Node> nodes_;
  std::vector<int> component_of_;
  Microseconds partition_changed_{};
  Microseconds stalled_until_{};
  NodeNumber late_;  ///< its partition forms no ring before `late_until_`
  Microseconds late_until_{};
  std::function<void(NodeNumber)> watcher_;
  std::vector<std::shared_ptr<Ring>> level_;
  std::uint64_t deliveries_ = 0;
  std::uint64_t serial_ = 0;  ///< numbers rings, groups and processes
};

}  // namespace systole::simulation
