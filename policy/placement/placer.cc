#include "policy/placement/placer.h"

#include <algorithm>

#include "policy/status/queries.h"
#include "policy/status/stateless.h"

namespace systole::policy {

namespace {

PlacedResource placed_resource(const Status& status, RscId id) {
  const Resource& from = status.resource(id);
  PlacedResource out;
  out.role = from.role;
  out.next_role = from.next_role;
  out.managed = from.managed;
  out.blocked = from.blocked;
  out.maintenance = from.maintenance;
  out.exclusive_discovery = from.exclusive_discovery;
  out.lock_node = from.lock_node;
  out.lock_time = from.lock_time;
  out.priority = from.priority;
  out.children = from.children;
  // The current node wins a tie, so a split leaves a stateless service where it was.
  const std::optional<NodeId> oldest = node_of_oldest_copy(status, id);
  out.current = oldest ? oldest : current_node(status, id).node;
  return out;
}

PlacedNode placed_node(const Node& node) {
  PlacedNode out;
  out.online = node.online;
  out.unclean = node.unclean;
  out.unseen = node.unseen;
  out.shutdown = node.shutdown;
  out.standby = node.standby;
  out.maintenance = node.maintenance;
  for (const model::NameValue& entry : node.utilization) {
    const auto value = model::leading_integer(entry.value).value_or(0);
    out.capacity.emplace_back(entry.name, static_cast<int>(value));
  }
  return out;
}

}  // namespace

Placer::Placer(const Status& status, LoadWatch* watch)
    : status_(status), watch_(watch), presence_(status) {
  const std::size_t count = status.resources.size();
  out_.tables = status.tables;
  out_.ledger = status.ledger;
  out_.remarks = Remarks(status.remarks.asked());
  out_.order = status.top_level;
  out_.this_with.resize(count);
  out_.with_this.resize(count);
  locations_of_.resize(count);
  assigning_.resize(count);
  merging_.resize(count);
  merge_visits_.resize(count);
  ticket_denied_.resize(count);
  reserved_.resize(count);
  out_.resources.reserve(count);
  for (std::size_t i = 0; i < count; ++i) {
    out_.resources.push_back(placed_resource(status, RscId(static_cast<std::uint32_t>(i))));
  }
  for (const Node& node : status.nodes) out_.nodes.push_back(placed_node(node));
}

Placement Placer::run(const FailureBans& failure_bans, const Pins& pins, std::set<RscId> muted) && {
  muted_ = std::move(muted);
  failure_bans_ = &failure_bans;
  pins_ = &pins;
  add_health_locations();
  read_locations();
  read_colocations();
  apply_tickets();
  apply_shutdown_locks();
  apply_locations();
  apply_stickiness();
  apply_failure_bans();
  apply_pins(pins);
  apply_exclusive_discovery();
  add_implied_constraints();
  assign_all();
  return std::move(out_);
}

void Placer::assign_all() {
  for (std::uint32_t i = 0; i < out_.resources.size(); ++i) {
    if (!out_.resources[i].managed) note_unmanaged(RscId(i));
  }
  if (uses_capacity()) sort_by_preference();
  report_capacity(UtilizationLine::Kind::kOriginal);
  if (uses_capacity()) reserve_capacity();
  const std::vector<RscId> order = out_.order;
  const auto goes_first = [&](RscId id) {
    return status_.has_remote_nodes && status_.resource(id).is_remote_connection;
  };
  for (const RscId id : order) {
    if (goes_first(id)) assign(id, status_.resource(id).partial_target);
  }
  // The group of an unmanaged resource, and what it is colocated with, cannot make way either.
  for (const RscId id : order) {
    const Resource& rsc = status_.resource(id);
    if (!uses_capacity() || !(rsc.is_primitive() || rsc.is_group())) continue;
    bool stays = false;
    for_each_primitive(status_, id,
                       [&](RscId part) { stays = stays || reserved_[part.value()] != 0; });
    if (stays) assign(id, std::nullopt);
  }
  for (const RscId id : order) {
    if (goes_first(id)) continue;
    if (watch_ != nullptr) watch_->before(status_.resource(id), out_.nodes);
    assign(id, std::nullopt);
  }
  report_capacity(UtilizationLine::Kind::kRemaining);
}

void Placer::adjust(RscId rsc, NodeId node, base::Score score, const ScoreWhy& why) {
  TableCell& at = cell(rsc, node);
  at.score = at.present ? at.score + score : score;
  at.present = true;
  out_.ledger.add(rsc, node, score, why);
}

void Placer::adjust_tree(RscId rsc, NodeId node, base::Score score, const ScoreWhy& why) {
  adjust(rsc, node, score, why);
  for (const RscId child : status_.resource(rsc).children) adjust_tree(child, node, score, why);
}

void Placer::replace(RscId rsc, NodeId node, base::Score score, const ScoreWhy& why) {
  cell(rsc, node).score = score;
  out_.ledger.set(rsc, node, score, why);
}

// Nodes count that the resource's table lacks, too: a location constraint may enter them later.
void Placer::ban_everywhere(RscId rsc, const ScoreWhy& why) {
  for (std::size_t i = 0; i < out_.nodes.size(); ++i) {
    adjust_tree(rsc, NodeId(static_cast<std::uint32_t>(i)), base::Score::minus_infinity(), why);
  }
}

bool Placer::is_available(NodeId node, bool check_container) const {
  if (!out_.node(node).available()) return false;
  if (!check_container || !status_.node(node).is_guest()) return true;
  const auto container = container_of_node(status_, node);
  return !container || out_.resource(*container).node.has_value();
}

bool Placer::has_available(const ScoreTables::Row& row) const {
  for (std::size_t i = 0; i < row.size(); ++i) {
    if (!row[i].present || row[i].score.value() < 0) continue;
    if (out_.nodes[i].available()) return true;
  }
  return false;
}

void Placer::print(ScoreLine::Kind kind, RscId rsc) {
  if (!out_.ledger.reported() || status_.resource(rsc).removed) return;
  for (const NodeId node : status_.node_order) {
    const TableCell& at = cell(rsc, node);
    if (at.present) out_.score_lines.push_back({kind, rsc, node, at.score});
  }
}

void Placer::print_tree(ScoreLine::Kind kind, RscId rsc) {
  print(kind, rsc);
  for (const RscId child : out_.resource(rsc).children) print_tree(kind, child);
}

}  // namespace systole::policy
