#include "crmd/admin/cli/check/dependencies.h"

#include <set>
#include <variant>

#include "lib/base/strings.h"
#include "lib/model/scalars.h"
#include "policy/placement/references.h"

namespace systole::crmd::check_command {
namespace {

bool is_mandatory_order(model::Text kind, model::Text score) {
  if (!kind.empty()) return base::equal_ignoring_case(kind, "Mandatory");
  return score.empty() || model::read_score(score, {}) != base::Score();
}

bool brings_up(model::Text action) {
  return action.empty() || action == "start" || action == "promote";
}

}  // namespace

Dependencies::Dependencies(const Facts& facts) : status_(facts.status) {
  add_groups();
  for (const model::Constraint& constraint : facts.snapshot().constraints) {
    if (const auto* order = std::get_if<model::OrderConstraint>(&constraint)) add_order(*order);
  }
  for (const policy::Colocation& colocation : facts.placement.colocations) {
    // With another node attribute than the name, the two may be on different nodes.
    const bool same_node =
        colocation.node_attribute.empty() || colocation.node_attribute == "#uname";
    if (!colocation.score.is_plus_infinity() || !same_node) continue;
    colocations_[status_.resource(colocation.dependent).config].push_back(
        {status_.resource(colocation.primary).config,
         colocation.primary_role == policy::Role::kPromoted});
  }
}

void Dependencies::add_groups() {
  for (const policy::Resource& group : status_.resources) {
    if (!group.is_group() || !group.ordered || group.instance > 0) continue;
    for (std::size_t i = 1; i < group.children.size(); ++i) {
      orders_[status_.resource(group.children[i]).config].push_back(
          {status_.resource(group.children[i - 1]).config, false});
    }
  }
}

std::vector<Dependencies::Config> Dependencies::resolve(const std::vector<model::Text>& ids) const {
  std::vector<Config> configs;
  for (const model::Text id : ids) {
    const auto reference = policy::resolve_reference(status_, id);
    if (!reference) continue;
    for (const policy::RscId each : reference->resources) {
      configs.push_back(status_.resource(each).config);
    }
  }
  return configs;
}

void Dependencies::add_order(const model::OrderConstraint& order) {
  const auto relate = [this](const std::vector<Config>& firsts, model::Text first_action,
                             const std::vector<Config>& thens, model::Text then_action) {
    if (!brings_up(first_action) || !brings_up(then_action)) return;
    for (const Config then : thens) {
      for (const Config first : firsts) orders_[then].push_back({first, first_action == "promote"});
    }
  };
  const bool mandatory = is_mandatory_order(order.kind, order.score);
  // Without then-action, the second resource gets the action of the first.
  const model::Text then_action =
      order.then_action.empty() ? order.first_action : order.then_action;
  if (mandatory && order.sets.empty()) {
    const std::vector<Config> thens = resolve({order.then});
    const bool can_promote = !thens.empty() &&
                             outermost(thens.front())->kind != model::ResourceKind::kPrimitive &&
                             outermost(thens.front())->kind != model::ResourceKind::kGroup;
    if (then_action != "promote" || can_promote) {
      relate(resolve({order.first}), order.first_action, thens, then_action);
    }
  }
  const model::ResourceSet* previous = nullptr;
  for (const model::ResourceSet& set : order.sets) {
    const std::vector<Config> members = resolve(set.resources);
    const bool chained = (set.sequential.empty() || model::is_true(set.sequential)) &&
                         (set.kind.empty() ? mandatory : is_mandatory_order(set.kind, {}));
    for (std::size_t i = 1; chained && i < members.size(); ++i) {
      relate({members[i - 1]}, set.action, {members[i]}, set.action);
    }
    if (mandatory && previous != nullptr &&
        (previous->resources.size() == 1 || base::parse_bool(previous->require_all) != false)) {
      relate(resolve(previous->resources), previous->action, members, set.action);
    }
    previous = &set;
  }
}

Dependencies::Config Dependencies::parent_of(Config resource) const {
  return resource->parent ? &status_.snapshot->resource(*resource->parent) : nullptr;
}

Dependencies::Config Dependencies::outermost(Config resource) const {
  while (const Config parent = parent_of(resource)) resource = parent;
  return resource;
}

std::vector<Dependencies::Need> Dependencies::inherited(const Edges& edges, Config resource) const {
  std::vector<Need> needs;
  for (; resource != nullptr; resource = parent_of(resource)) {
    const auto found = edges.find(resource);
    if (found != edges.end()) needs.insert(needs.end(), found->second.begin(), found->second.end());
  }
  return needs;
}

bool Dependencies::reaches(const Edges& edges, Config resource, Config primitive) const {
  std::set<Config> seen;
  std::vector<Need> open = inherited(edges, resource);
  while (!open.empty()) {
    const Need need = open.back();
    open.pop_back();
    if (need.resource == nullptr) continue;
    if (need.promoted && outermost(need.resource) == outermost(primitive)) return true;
    if (!seen.insert(need.resource).second) continue;
    const std::vector<Need> further = inherited(edges, need.resource);
    open.insert(open.end(), further.begin(), further.end());
    for (const model::ConfigId child : need.resource->children) {
      open.push_back({&status_.snapshot->resource(child), false});
    }
  }
  return false;
}

}  // namespace systole::crmd::check_command
