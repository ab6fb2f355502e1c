#include "crmd/facts/takeovers.h"

#include <algorithm>
#include <map>
#include <set>

#include "crmd/facts/node_losses.h"
#include "crmd/facts/quorum.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/model/readiness.h"
#include "policy/status/queries.h"
#include "policy/status/stateless.h"

namespace systole::crmd::facts {
namespace {

using base::cat;
using policy::NodeId;
using policy::RscId;
using policy::view::Finding;
using policy::view::Takeover;
using RestrictionsByNode = std::map<NodeId, std::vector<const Restriction*>>;

/// The nodes without which the others would have no quorum.
std::set<std::string> nodes_needed_for_quorum(
    const policy::Status& status, const std::optional<corosync_conf::Settings>& corosync) {
  const std::vector<Member> members = members_of(status);
  const auto quorum = Quorum::create(corosync, members, status.quorate);
  if (!quorum || status.options.no_quorum_policy == policy::NoQuorumPolicy::kIgnore) return {};
  std::set<std::string> needed;
  for (const Member& lost : members) {
    NodeNames rest;
    for (const Member& each : members) {
      if (each.online && each.name != lost.name) rest.push_back(each.name);
    }
    if (rest.empty() || !quorum->has_quorum(rest, {rest})) needed.insert(lost.name);
  }
  return needed;
}

/// Adds the text, the repair and the rule for a restriction that is a problem. Returns whether it
/// is one.
bool describe_restriction(const Restriction& restriction, Finding& finding) {
  const std::string& node = finding.node;
  const std::string target = cat(" --resource ", base::shell_quote(restriction.resource),
                                 " --node ", base::shell_quote(node));
  switch (restriction.kind) {
    case Restriction::Kind::kLeftover:
      finding.rule = kLeftoverRule;
      finding.subject = restriction.constraint;
      finding.text = cat("the constraint ", restriction.constraint,
                         ", left by a move or ban, keeps ", restriction.resource, " off ", node);
      finding.repair =
          restriction.constraint == cat("cli-ban-", restriction.resource, "-on-", node)
              ? "crm_resource --clear" + target
              : cat("cibadmin --delete --xml-text ",
                    base::shell_quote(cat("<rsc_location id=\"", restriction.constraint, "\"/>")));
      return true;
    case Restriction::Kind::kMissing:
      finding.rule = model::readiness_rule::kAgentMissing;
      finding.subject = restriction.resource;
      finding.text = cat("the software or the settings of ", restriction.resource,
                         " are missing on ", node, ", so install them first");
      finding.repair = "crm_resource --refresh" + target;
      return true;
    case Restriction::Kind::kAttribute:
      finding.text = restriction.constraint.empty()
                         ? cat("the health attributes of ", node, " exclude that node")
                         : cat("the attributes of ", node, " make the constraint ",
                               restriction.constraint, " exclude that node");
      return true;
    default:
      return false;
  }
}

class TakeoverFinder {
 public:
  TakeoverFinder(const policy::Plan& plan, const policy::view::View& view,
                 const std::optional<corosync_conf::Settings>& corosync)
      : status_(*plan.status),
        placement_(*plan.placement),
        view_(view),
        restrictions_(find_restrictions(plan, view.accepted)),
        losses_(plan, restrictions_),
        needed_for_quorum_(nodes_needed_for_quorum(status_, corosync)),
        lacks_two_node_(corosync && corosync->nodes.size() == 2 && needed_for_quorum_.size() == 2) {
    for (const policy::Colocation& each : plan.placement->colocations) {
      if (!each.configured || !each.score.is_plus_infinity() || !each.node_attribute.empty())
        continue;
      primaries_.emplace(policy::top_of(status_, each.dependent, true), &each);
    }
  }

  std::optional<Takeover> find(const policy::view::Service& service) {
    const policy::view::Resource& shown = view_.resources[service.main];
    const auto id = policy::find_resource(status_, service.name);
    if (!id || !shown.should_run() || shown.state != policy::view::ResourceState::kRunning)
      return std::nullopt;
    const std::set<NodeId> serving = serving_nodes(*id, shown);
    if (serving.empty()) return std::nullopt;
    const RestrictionsByNode restrictions = firm_restrictions(*id);
    Takeover takeover = list_nodes(serving, restrictions);
    const bool is_redundant = serving.size() > 1 && shown.instances &&
                              (shown.anonymous || shown.kind == model::ResourceKind::kBundle);
    const bool is_hopeless = serving.size() == 1 && !may_go_anywhere(takeover, restrictions);
    takeover.verdict = Takeover::Verdict::kSurvives;
    for (const NodeId lost : serving) {
      if (is_hopeless || blocks_recovery(*id, lost, is_redundant)) {
        takeover.verdict = Takeover::Verdict::kStops;
      } else if (!is_redundant) {
        takeover.verdict = losses_.verdict(*id, lost);
      } else if (shown.anonymous && losses_.verdict(*id, lost) == Takeover::Verdict::kStops) {
        // The other instances depend on something that is lost.
        takeover.verdict = Takeover::Verdict::kStops;
      }
      if (takeover.verdict == Takeover::Verdict::kSurvives) continue;
      if (takeover.verdict == Takeover::Verdict::kStops && shown.managed)
        add_causes(*id, lost, restrictions, takeover);
      break;
    }
    return takeover;
  }

 private:
  /// For a promotable clone, only the promoted instances serve.
  std::set<NodeId> serving_nodes(RscId id, const policy::view::Resource& shown) const {
    const bool needs_promotion = shown.instances && shown.instances->promoted_expected > 0;
    std::set<NodeId> nodes;
    policy::for_each_primitive(status_, id, [&](RscId part) {
      const policy::Resource& primitive = status_.resource(part);
      if (needs_promotion && primitive.role != policy::Role::kPromoted) return;
      for (const NodeId node : primitive.active_on) {
        const bool is_inside = status_.node(node).kind == policy::NodeKind::kBundle;
        const auto container = is_inside ? policy::container_of_node(status_, node) : std::nullopt;
        if (!status_.node(node).online) continue;
        nodes.insert(container ? policy::current_node(status_, *container).node.value_or(node)
                               : node);
      }
    });
    return nodes;
  }

  /// Those of the service, and of the resources with which it must run.
  RestrictionsByNode firm_restrictions(RscId service) const {
    RestrictionsByNode found;
    std::vector<std::pair<RscId, bool>> waiting = {{service, true}};
    std::set<std::pair<RscId, bool>> seen;
    while (!waiting.empty()) {
      const auto [id, needs_promotion] = waiting.back();
      waiting.pop_back();
      if (!seen.emplace(id, needs_promotion).second) continue;
      for (const Restriction& each : restrictions_[id.value()]) {
        if (each.kind != Restriction::Kind::kPossible &&
            (needs_promotion || !each.bars_only_promotion))
          found[each.node].push_back(&each);
      }
      for (auto [at, end] = primaries_.equal_range(id); at != end; ++at) {
        if (at->second->dependent_role == policy::Role::kPromoted && !needs_promotion) continue;
        waiting.emplace_back(policy::top_of(status_, at->second->primary, true),
                             at->second->primary_role == policy::Role::kPromoted);
      }
    }
    return found;
  }

  static bool has(const RestrictionsByNode& restrictions, NodeId node, Restriction::Kind kind) {
    const auto found = restrictions.find(node);
    return found != restrictions.end() &&
           std::ranges::count(found->second, kind, &Restriction::kind) > 0;
  }

  Takeover list_nodes(const std::set<NodeId>& serving,
                      const RestrictionsByNode& restrictions) const {
    Takeover takeover{.is_tied = serving.size() == 1};
    for (const NodeId id : status_.node_order) {
      const policy::Node& node = status_.node(id);
      if (serving.contains(id) || node.only_votes || node.kind == policy::NodeKind::kBundle ||
          has(restrictions, id, Restriction::Kind::kChosen)) {
        continue;
      }
      takeover.is_tied = false;
      if (view_.nodes[id.value()].state != policy::view::NodeState::kOnline ||
          has(restrictions, id, Restriction::Kind::kLeftover)) {
        continue;
      }
      takeover.candidates.push_back(id);
      if (node.available()) takeover.standbys.push_back(id);
    }
    // The retry policy also tries a node with failures, but only if there is no other.
    const auto is_restricted = [&](NodeId id) { return restrictions.contains(id); };
    if (!std::ranges::all_of(takeover.standbys, is_restricted))
      std::erase_if(takeover.standbys, is_restricted);
    return takeover;
  }

  static bool may_go_anywhere(const Takeover& takeover, const RestrictionsByNode& restrictions) {
    return std::ranges::any_of(takeover.standbys, [&](NodeId id) {
      return !has(restrictions, id, Restriction::Kind::kMissing);
    });
  }

  /// Whether the service stops for lack of quorum or fencing, wherever it may run.
  bool blocks_recovery(RscId id, NodeId lost, bool runs_elsewhere) const {
    const policy::view::Node& node = view_.nodes[lost.value()];
    const policy::NoQuorumPolicy rule = status_.options.no_quorum_policy;
    const bool outlasts_quorum = runs_elsewhere && rule == policy::NoQuorumPolicy::kFreeze;
    const bool lacks_quorum = !outlasts_quorum && needed_for_quorum_.contains(node.name);
    const bool lacks_fencing =
        !runs_elsewhere && (node.fence_obstacle || view_.cluster.lacks_fence_device);
    bool blocks = false;
    policy::for_each_primitive(status_, id, [&](RscId part) {
      const policy::Resource& primitive = status_.resource(part);
      blocks = blocks || (lacks_quorum && primitive.need != policy::Requires::kNothing) ||
               (lacks_fencing && primitive.needs_fencing() && !policy::is_stateless(primitive)) ||
               (!runs_elsewhere && (!primitive.managed || placement_.resource(part).blocked) &&
                policy::is_active_on(primitive, lost));
    });
    return blocks;
  }

  void add_causes(RscId id, NodeId lost, const RestrictionsByNode& restrictions,
                  Takeover& takeover) {
    const std::string service(status_.resource(id).id);
    if (model::is_accepted(view_.accepted, policy::view::kNoFailoverRule, service)) return;
    Finding cause{.kind = Finding::Kind::kNoFailover,
                  .service = service,
                  .rule = std::string(policy::view::kNoFailoverRule),
                  .subject = service};
    if (takeover.standbys.empty() || restrictions.contains(takeover.standbys.front()))
      return add_restrictions(cause, lost, restrictions, takeover);
    const auto has_room = [&](NodeId node) { return losses_.has_room(node, lost); };
    if (lacks_two_node_ && !model::is_accepted(view_.accepted, "two-node-quorum", "")) {
      cause.text = "one node alone has no quorum; see systole check";
    } else if (std::ranges::none_of(takeover.standbys, has_room) &&
               losses_.verdict(id, lost) == Takeover::Verdict::kStops) {
      cause.text = "the other nodes lack the capacity; see systole what-if";
    }
    if (!cause.text.empty()) takeover.causes.push_back(std::move(cause));
  }

  void add_restrictions(const Finding& pattern, NodeId lost, const RestrictionsByNode& restrictions,
                        Takeover& takeover) const {
    for (const auto& [node, list] : restrictions) {
      if (node == lost || !status_.node(node).available() ||
          has(restrictions, node, Restriction::Kind::kChosen)) {
        continue;
      }
      for (const Restriction* each : list) {
        Finding cause = pattern;
        cause.node = status_.node(node).name;
        if (describe_restriction(*each, cause) &&
            std::ranges::count(takeover.causes, cause.text, &Finding::text) == 0)
          takeover.causes.push_back(std::move(cause));
      }
    }
  }

  const policy::Status& status_;
  const policy::Placement& placement_;
  const policy::view::View& view_;
  const std::vector<std::vector<Restriction>> restrictions_;
  NodeLosses losses_;
  const std::set<std::string> needed_for_quorum_;
  const bool lacks_two_node_;
  std::multimap<RscId, const policy::Colocation*> primaries_;  ///< by top-level dependent
};

}  // namespace

std::vector<std::optional<Takeover>> find_takeovers(
    const policy::Plan& plan, const policy::view::View& view,
    const std::optional<corosync_conf::Settings>& corosync) {
  TakeoverFinder finder(plan, view, corosync);
  std::vector<std::optional<Takeover>> takeovers(view.services.size());
  std::ranges::transform(view.services, takeovers.begin(),
                         [&](const policy::view::Service& each) { return finder.find(each); });
  return takeovers;
}

}  // namespace systole::crmd::facts
