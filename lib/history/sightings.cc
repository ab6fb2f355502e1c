#include "lib/history/sightings.h"

#include <algorithm>

namespace systole::history {
namespace {

bool is_among(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::find(names, name) != names.end();
}

}  // namespace

bool is_unseen_boot(const NodeChange& change) {
  return change.kind == NodeChange::Kind::kLost && is_among(change.members, change.node);
}

void Sightings::add(const NodeChange& change, Time time) {
  using Kind = NodeChange::Kind;
  const bool goes_on = change.kind == Kind::kLost && works_elsewhere(change);
  Node& node = nodes_[change.node];
  if (change.membership != EventId()) node.is_remote = false;
  if (change.kind == Kind::kJoined) {
    node.seen = node.joined = time;
    node.is_missing = false;
    node.is_quorate = change.quorate;
    node.lost_by.clear();
    if (node.is_remote) node.is_sought = false;
  } else if (!goes_on) {
    if (!change.members.empty()) node.lost_by = change.members;
    node.is_missing = true;
    node.partition.clear();
  }
  for (const std::string& name : change.members) {
    Node& member = nodes_[name];
    member.is_remote = member.is_missing = false;
    member.is_quorate = change.quorate;
    member.partition = change.members;
    if (vouches_for(change, name)) member.seen = time;
  }
}

void Sightings::add(const RollCall& call, Time time) {
  for (const std::string& name : call.members) {
    Node& member = nodes_[name];
    member.is_remote = member.is_missing = false;
    member.is_quorate = call.quorate;
    member.partition = call.members;
    member.lost_by.clear();
    member.seen = std::max(member.seen, time);
  }
}

void Sightings::forget(Time time) {
  for (auto& [name, node] : nodes_) node = {time, time, node.is_remote};
}

bool Sightings::is_out_of_place(const NodeChange& change) {
  const Node& node = nodes_[change.node];
  return change.kind == NodeChange::Kind::kJoined && !change.quorate && node.is_watched() &&
         !node.partition.empty() && change.members.size() == 1;
}

void Sightings::suspect_partners(const std::string& node) {
  for (const std::string& name : nodes_[node].partition) {
    nodes_[name].suspect_if_seen = nodes_[name].seen;
  }
}

bool Sightings::is_apart(const std::string& node) const {
  const auto own = nodes_.find(node);
  if (own == nodes_.end() || own->second.is_remote) return false;
  return std::ranges::any_of(nodes_, [&](const auto& other) {
    return !other.second.partition.empty() && !is_among(other.second.partition, node);
  });
}

bool Sightings::works_elsewhere(const NodeChange& change) {
  const std::vector<std::string>& partition = nodes_[change.node].partition;
  return !partition.empty() && !change.members.empty() &&
         std::ranges::none_of(change.members,
                              [&](const std::string& name) { return is_among(partition, name); });
}

bool Sightings::vouches_for(const NodeChange& change, const std::string& member) {
  const std::vector<std::string>& lost_by = nodes_[member].lost_by;
  // A node that joins in the same change of members has an event of its own, which may follow.
  return change.kind != NodeChange::Kind::kJoined &&
         std::ranges::none_of(change.members,
                              [&](const std::string& name) { return is_among(lost_by, name); });
}

std::vector<std::string> Sightings::left_behind(const NodeChange& change) const {
  std::vector<std::string> names;
  if (change.members.empty() || !change.quorate) return names;
  for (const auto& [name, node] : nodes_) {
    if (is_among(node.partition, change.node) && !is_among(change.members, name)) {
      names.push_back(name);
    }
  }
  return names;
}

std::vector<std::string> Sightings::left_behind(const RollCall& call) const {
  std::vector<std::string> names;
  const auto is_member = [&](const std::string& name) { return is_among(call.members, name); };
  for (const auto& [name, node] : nodes_) {
    if (call.quorate && !is_member(name) && std::ranges::any_of(node.partition, is_member)) {
      names.push_back(name);
    }
  }
  return names;
}

bool Sightings::sees(const std::string& reporter, const std::string& node) {
  const Node& from = nodes_[reporter];
  const Node& to = nodes_[node];
  if (from.is_missing) return false;
  if (!from.partition.empty() && !to.partition.empty()) return is_among(from.partition, node);
  return from.is_quorate && (to.is_quorate || to.is_missing);
}

}  // namespace systole::history
