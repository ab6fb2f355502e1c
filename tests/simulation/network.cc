#include "tests/simulation/network.h"

#include <algorithm>
#include <map>
#include <utility>

namespace systole::simulation {
namespace {

template <typename T>
bool has_element(const std::vector<T>& list, const T& element) {
  return std::find(list.begin(), list.end(), element) != list.end();
}

}  // namespace

Network::Network(World& world, QuorumMode mode, std::uint32_t nodes)
    : world_(world),
      mode_(mode),
      votequorum_(mode, nodes),
      nodes_(nodes + 1),
      component_of_(nodes + 1) {
  for (std::uint32_t i = 0; i <= nodes; ++i) nodes_[i].number = NodeNumber(i + 1);
}

void Network::start_node(NodeNumber node) {
  at(node).running = true;
  votequorum_.restart(node);
  recalculate(world_.between(1ms, 300ms));
}

void Network::stop_node(NodeNumber node) {
  if (at(node).ring) at(node).ring->broken = true;
  at(node) = Node();
  at(node).number = node;
  recalculate(world_.between(50ms, 1s));
}

bool Network::connected(NodeNumber a, NodeNumber b) const {
  return component_of_[a.value() - 1] == component_of_[b.value() - 1];
}

bool Network::is_member(NodeNumber node, NodeNumber of) const {
  return has_element(quorum(of).members, node);
}

bool Network::is_whole() const {
  const bool split = std::any_of(component_of_.begin(), component_of_.end(),
                                 [&](int component) { return component != component_of_[0]; });
  return !split && world_.now() - std::max(partition_changed_, stalled_until_) > 5s;
}

void Network::set_partition(std::vector<int> component_of) {
  const int first = component_of.front();
  component_of.resize(nodes_.size(), first);
  late_until_ = {};
  if (component_of != component_of_) partition_changed_ = world_.now();
  component_of_ = std::move(component_of);
  for (const Node& node : nodes_) {
    if (node.ring && !connected(node.number, node.ring->members.front())) node.ring->broken = true;
  }
  recalculate(world_.between(100ms, 1s));
}

void Network::isolate(NodeNumber node, NodeNumber late, Microseconds lag) {
  std::vector<int> component_of(nodes_.size(), 0);
  component_of[node.value() - 1] = 1;
  set_partition(std::move(component_of));
  late_ = late;
  late_until_ = world_.now() + lag;
  recalculate(lag);
}

void Network::stall(Microseconds time) {
  for (const Node& node : nodes_) {
    if (node.ring) node.ring->broken = true;
  }
  stalled_until_ = std::max(stalled_until_, world_.now() + time);
  recalculate(time);
}

cluster::Member Network::join(NodeNumber node, GroupName group, CorosyncClient& client) {
  const auto index = static_cast<std::size_t>(group);
  Seat& seat = at(node).seats[index];
  seat.client = &client;
  seat.self = {.node = node, .pid = static_cast<std::uint32_t>(++serial_)};
  if (at(node).ring) client.on_quorum(at(node).quorum);
  submit(at(node), {.kind = Entry::Kind::kJoin, .group = index, .member = seat.self});
  return seat.self;
}

void Network::leave(NodeNumber node, GroupName group, cluster::LeaveReason reason) {
  const auto index = static_cast<std::size_t>(group);
  Seat& seat = at(node).seats[index];
  if (std::exchange(seat.client, nullptr) == nullptr) return;
  submit(at(node),
         {.kind = Entry::Kind::kLeave, .group = index, .member = seat.self, .reason = reason});
}

void Network::send(NodeNumber node, GroupName group, std::string piece) {
  const auto index = static_cast<std::size_t>(group);
  submit(at(node), {.group = index,
                    .member = at(node).seats[index].self,
                    .piece = std::make_shared<const std::string>(std::move(piece))});
}

void Network::submit(Node& node, Entry entry) {
  node.outbox.push_back(std::move(entry));
  await_token(node);
}

void Network::await_token(Node& node) {
  if (node.outbox.empty() || std::exchange(node.token_due, true)) return;
  world_.after(world_.between(50us, 1500us), [this, &node] { order(node); });
}

void Network::order(Node& node) {
  node.token_due = false;
  if (!node.ring || node.ring->broken) return;
  for (; !node.outbox.empty(); node.outbox.pop_front()) {
    node.ring->log.push_back(std::move(node.outbox.front()));
    if (node.ring->log.back().kind != Entry::Kind::kPiece) node.ring->group_id = ++serial_;
    for (const NodeNumber number : node.ring->members) {
      Node& receiver = at(number);
      receiver.delivery_at =
          std::max(receiver.delivery_at + 1us, world_.now() + world_.between(20us, 1500us));
      world_.after(receiver.delivery_at - world_.now(),
                   [this, &receiver, ring = node.ring->id.sequence] {
                     if (receiver.ring && receiver.ring->id.sequence == ring)
                       deliver_next(receiver);
                   });
    }
  }
}

void Network::deliver_next(Node& node) {
  Ring& ring = *node.ring;
  const Entry& entry = ring.log[node.delivered++];
  apply(node, entry);
  ++deliveries_;
  if (entry.group == static_cast<std::size_t>(GroupName::kControllers)) ring.unchecked = true;
  if (!ring.unchecked || node.delivered != ring.log.size()) return;
  // The clients take their deliveries at this instant, before this task. If another member gets its
  // last delivery at the same instant, the task of that member counts.
  world_.after(0us, [this, level = node.ring, deliveries = deliveries_] {
    if (deliveries == deliveries_) level_.push_back(level);
  });
}

CorosyncClient* Network::joined_client(const Seat& seat) {
  return has_element(seat.members, seat.self) ? seat.client : nullptr;
}

void Network::apply(Node& node, const Entry& entry) {
  Seat& seat = node.seats[entry.group];
  if (entry.kind == Entry::Kind::kPiece) {
    CorosyncClient* const client = joined_client(seat);
    if (client != nullptr && has_element(seat.members, entry.member)) {
      client->on_piece(entry.member, entry.piece);
    }
    return;
  }
  const bool joins = entry.kind == Entry::Kind::kJoin;
  if (joins == has_element(seat.members, entry.member)) return;
  cluster::View view;
  if (joins) {
    seat.members.push_back(entry.member);
    std::sort(seat.members.begin(), seat.members.end());
    view.joined = {entry.member};
  } else {
    std::erase(seat.members, entry.member);
    view.left = {{.member = entry.member, .reason = entry.reason}};
  }
  view.members = seat.members;
  CorosyncClient* const client = joined_client(seat);
  if (client == nullptr) return;
  client->on_view(view);
  if (entry.member == seat.self) client->on_ring(node.ring->id);
}

void Network::recalculate(Microseconds delay) {
  world_.after(delay, [this] { reconfigure(); });
}

void Network::reconfigure() {
  if (world_.now() < stalled_until_) return;
  std::map<int, std::vector<Node*>> components;
  for (Node& node : nodes_) {
    if (node.running) components[component_of_[node.number.value() - 1]].push_back(&node);
  }
  std::vector<Votequorum::Partition> partitions;
  for (const auto& [number, component] : components) {
    Votequorum::Partition& partition = partitions.emplace_back();
    for (const Node* node : component) partition.push_back(node->number);
  }
  votequorum_.recalculate(partitions);
  for (const Votequorum::Partition& partition : partitions) {
    if (world_.now() < late_until_ && connected(late_, partition.front())) continue;
    const std::shared_ptr<Ring> ring = at(partition.front()).ring;
    const auto tell_quorum = [&] {
      for (const NodeNumber node : partition) update_quorum(at(node), partition);
    };
    if (world_.chance(50)) tell_quorum();
    if (!ring || ring->broken || ring->members != partition) {
      form(components.at(component_of_[partition.front().value() - 1]));
    }
    tell_quorum();
  }
}

/// Everybody who goes on together delivers the same messages of the old ring. Each sends the rest
/// of its own again in the new ring.
void Network::flush(const std::vector<Node*>& together) {
  const Ring& ring = *together.front()->ring;
  std::size_t least = 0;
  for (const Node* node : together) least = std::max(least, node->delivered);
  const std::size_t cut = least + world_.random().next() % (ring.log.size() - least + 1);
  for (Node* node : together) {
    while (node->delivered < cut) apply(*node, ring.log[node->delivered++]);
    for (std::size_t i = ring.log.size(); i > cut; --i) {
      if (ring.log[i - 1].member.node == node->number) node->outbox.push_front(ring.log[i - 1]);
    }
  }
}

void Network::form(const std::vector<Node*>& component) {
  world_.note_activity();
  auto next = std::make_shared<Ring>();
  next->id = {.node = component.front()->number.value(), .sequence = ++serial_};
  next->group_id = serial_;
  std::map<std::uint64_t, std::vector<Node*>> by_old_ring;
  for (Node* node : component) {
    next->members.push_back(node->number);
    if (node->ring) by_old_ring[node->ring->id.sequence].push_back(node);
  }
  for (const auto& [sequence, together] : by_old_ring) flush(together);
  for (std::size_t group = 0; group < kGroups; ++group) {
    std::vector<cluster::Member> members;
    for (const Node* node : component) {
      for (const cluster::Member& member : node->seats[group].members) {
        if (member.node == node->number) members.push_back(member);
      }
    }
    for (Node* node : component) announce(*node, group, members);
  }
  for (Node* node : component) {
    node->ring = next;
    node->delivered = 0;
    if (by_old_ring.size() > 1) node->merged_at = world_.now();
    for (const Seat& seat : node->seats) {
      if (CorosyncClient* client = joined_client(seat)) client->on_ring(next->id);
    }
    await_token(*node);
  }
}

/// Tells the members that were lost, and then those that are new. A process that comes from another
/// ring is both, if this node still counted it as a member.
void Network::announce(Node& node, std::size_t group, const std::vector<cluster::Member>& members) {
  Seat& seat = node.seats[group];
  cluster::View gone;
  for (const cluster::Member& member : seat.members) {
    const Node& other = at(member.node);
    if (other.ring == node.ring && connected(node.number, other.number)) {
      gone.members.push_back(member);
    } else {
      gone.left.push_back({.member = member, .reason = cluster::LeaveReason::kNodeDown});
    }
  }
  cluster::View come{.members = members, .joined = {}, .left = {}};
  for (const cluster::Member& member : members) {
    if (!has_element(gone.members, member)) come.joined.push_back(member);
  }
  seat.members = members;
  CorosyncClient* const client = joined_client(seat);
  if (client != nullptr && !gone.left.empty()) client->on_view(gone);
  if (client != nullptr && !come.joined.empty()) client->on_view(come);
}

void Network::update_quorum(Node& node, const std::vector<NodeNumber>& members) {
  const cluster::Quorum quorum{
      .quorate = votequorum_.is_quorate(node.number),
      .members = members,
      .expected_votes = votequorum_.expected_votes(node.number),
      .two_node = mode_ == QuorumMode::kTwoNode || mode_ == QuorumMode::kTwoNodeNoWait,
      .wait_for_all = mode_ == QuorumMode::kTwoNode || mode_ == QuorumMode::kLastManStanding,
      .last_man_standing = mode_ == QuorumMode::kLastManStanding,
      .device_votes = mode_ == QuorumMode::kDevice ? 1U : 0U,
      .ring = node.ring ? node.ring->id.sequence : 0};
  if (quorum == node.quorum) return;
  if (members != node.quorum.members) node.stable_since = world_.now();
  node.quorum = quorum;
  for (const Seat& seat : node.seats) {
    if (seat.client != nullptr) seat.client->on_quorum(quorum);
  }
  if (watcher_) watcher_(node.number);
}

std::vector<Network::Group> Network::take_level_groups() {
  std::vector<Group> groups;
  for (const std::shared_ptr<Ring>& ring : level_) {
    const bool level =
        std::all_of(ring->members.begin(), ring->members.end(), [&](NodeNumber number) {
          return at(number).ring == ring && at(number).delivered == ring->log.size();
        });
    if (!level || !std::exchange(ring->unchecked, false)) continue;
    Group& group = groups.emplace_back();
    group.id = ring->group_id;
    for (const NodeNumber number : ring->members) {
      const Seat& seat = at(number).seats[static_cast<std::size_t>(GroupName::kControllers)];
      if (joined_client(seat) != nullptr) group.members.push_back(number);
    }
  }
  level_.clear();
  return groups;
}

}  // namespace systole::simulation
