#include "crmd/facts/quorum.h"

#include <algorithm>

#include "crmd/facts/fence_routes.h"
#include "lib/base/strings.h"

namespace systole::crmd::facts {

namespace {

using corosync_conf::Settings;
using corosync_conf::TieBreaker;

Settings assumed_settings(const std::vector<Member>& members) {
  Settings settings;
  for (const Member& member : members) {
    corosync_conf::Node& node = settings.nodes.emplace_back();
    node.name = member.name;
    node.id = base::parse_integer<std::uint32_t>(member.id).value_or(0);
  }
  settings.expected_votes = static_cast<std::uint32_t>(members.size());
  settings.two_node = members.size() == 2;
  settings.wait_for_all = settings.two_node;
  return settings;
}

/// A nodelist without names has addresses in their place, so the id is the second way to match.
const corosync_conf::Node* find_voter(const Settings& settings, const Member& member) {
  for (const corosync_conf::Node& node : settings.nodes) {
    if (base::equal_ignoring_case(node.name, member.name)) return &node;
  }
  for (const corosync_conf::Node& node : settings.nodes) {
    const bool unnamed = !node.links.empty() && node.name == node.links.begin()->second;
    if (unnamed && base::cat(node.id) == member.id) return &node;
  }
  return nullptr;
}

}  // namespace

std::vector<Member> members_of(const policy::Status& status) {
  std::vector<Member> members;
  for (const policy::NodeId id : status.node_order) {
    const policy::Node& node = status.node(id);
    if (node.is_remote_kind()) continue;
    members.push_back({std::string(node.name), std::string(node.id), node.online && !node.unclean});
  }
  return members;
}

base::Result<Quorum> Quorum::create(const std::optional<Settings>& settings,
                                    const std::vector<Member>& members, bool quorate) {
  Quorum quorum;
  Settings& rules = quorum.settings_;
  rules = settings ? *settings : assumed_settings(members);
  // Corosync turns off the settings that contradict others.
  if ((rules.last_man_standing || rules.auto_tie_breaker) && rules.device) {
    rules.expected_votes -= std::min(rules.expected_votes, rules.device->votes);
    rules.device.reset();
  }
  rules.two_node = uses_two_node(rules);
  for (const Member& member : members) {
    if (!member.online) continue;
    const corosync_conf::Node* node = find_voter(rules, member);
    if (node == nullptr && !rules.nodes.empty()) {
      return {base::Errc::kInvalidArgument,
              base::cat("node ", member.name, " is not in Corosync's nodelist; check that the CIB ",
                        "and the Corosync configuration belong to the same cluster")};
    }
    const auto own_id = base::parse_integer<std::uint32_t>(member.id).value_or(0);
    quorum.voters_[member.name] = {node != nullptr && node->id != 0 ? node->id : own_id,
                                   node != nullptr ? node->votes : 1};
    quorum.online_.push_back(member.name);
    if (member.should_survive && rules.device && rules.device->prefers_serving)
      quorum.preferred_ = member.name;
  }
  const std::uint32_t present =
      quorum.votes_of(quorum.online_) + (rules.device ? rules.device->votes : 0);
  rules.expected_votes = std::max(rules.expected_votes, present);
  quorum.quorate_ = quorate;
  if (quorate && rules.last_man_standing) return quorum.after(quorum.online_);
  if (quorate && !quorum.has_quorum(quorum.online_, {quorum.online_})) {
    rules.expected_votes = present;
    quorum.lowered_ = true;
  }
  return quorum;
}

std::uint32_t Quorum::votes_of(const NodeNames& nodes) const {
  std::uint32_t votes = 0;
  for (const std::string& node : nodes) votes += voters_.at(node).votes;
  return votes;
}

std::uint32_t Quorum::needed() const {
  return settings_.two_node ? 1 : settings_.expected_votes / 2 + 1;
}

bool Quorum::breaks_tie(const TieBreaker& rule, const NodeNames& side,
                        const NodeNames& candidates) const {
  const auto id_of = [&](const std::string& node) { return voters_.at(node).id; };
  const auto has = [&](const NodeNames& nodes, std::uint32_t id) {
    return std::ranges::any_of(nodes, [&](const std::string& node) { return id_of(node) == id; });
  };
  if (rule.kind == TieBreaker::Kind::kListed) {
    for (const std::uint32_t id : rule.nodes) {
      if (has(candidates, id)) return has(side, id);
    }
    return false;
  }
  const auto [lowest, highest] = std::minmax_element(
      candidates.begin(), candidates.end(),
      [&](const std::string& a, const std::string& b) { return id_of(a) < id_of(b); });
  const std::string& chosen = rule.kind == TieBreaker::Kind::kLowest ? *lowest : *highest;
  return std::ranges::count(side, chosen) != 0;
}

/// Both algorithms choose the largest partition, then compare the heuristics, and then ask the tie
/// breaker.
bool Quorum::gets_device_vote(const NodeNames& side, const std::vector<NodeNames>& sides) const {
  const bool needs_half = settings_.device->algorithm == "ffsplit";
  if (needs_half && 2 * side.size() < settings_.nodes.size()) return false;
  NodeNames tied;
  for (const NodeNames& other : sides) {
    if (other.size() > side.size()) return false;
    if (other.size() == side.size()) tied.insert(tied.end(), other.begin(), other.end());
  }
  if (std::ranges::count(tied, preferred_) > 0) return std::ranges::count(side, preferred_) > 0;
  return tied.size() <= side.size() || breaks_tie(settings_.device->tie_breaker, side, tied);
}

bool Quorum::has_quorum(const NodeNames& side, const std::vector<NodeNames>& sides,
                        Device device) const {
  // With wait_for_all a cluster can have enough votes and no quorum. No failure changes that.
  if (!quorate_ || side.empty()) return false;
  std::uint32_t votes = votes_of(side);
  if (has_device() && device == Device::kWorks && gets_device_vote(side, sides)) {
    votes += settings_.device->votes;
  }
  if (votes >= needed()) return true;
  if (!settings_.auto_tie_breaker || votes != settings_.expected_votes / 2) return false;
  const bool others_may_have_quorum = votes_of(online_) - votes >= needed();
  return !others_may_have_quorum && breaks_tie(*settings_.auto_tie_breaker, side, online_);
}

Quorum Quorum::after(const NodeNames& survivors) const {
  Quorum later = *this;
  later.online_ = survivors;
  if (settings_.last_man_standing) later.settings_.expected_votes = votes_of(survivors);
  return later;
}

bool Quorum::is_exclusive(const NodeNames& side) const {
  const std::size_t absent = std::max(settings_.nodes.size(), voters_.size()) - side.size();
  return !lowered_ && facts::quorum_is_exclusive(settings_, absent);
}

std::string Quorum::describe() const {
  std::string text = base::cat(needed(), " of ", settings_.expected_votes, " votes");
  if (lowered_) text += " (the expected votes were lowered)";
  if (settings_.two_node) text += ", two_node";
  if (settings_.wait_for_all) text += ", wait_for_all";
  if (settings_.auto_tie_breaker) text += ", auto_tie_breaker";
  if (settings_.last_man_standing) text += ", last_man_standing";
  if (has_device()) text += base::cat(", quorum device (", settings_.device->algorithm, ")");
  return text;
}

}  // namespace systole::crmd::facts
