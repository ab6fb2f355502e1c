#include "crmd/prediction/components.h"

#include <algorithm>
#include <numeric>
#include <variant>

#include "policy/placement/references.h"

namespace systole::crmd::prediction {
namespace {

model::Text without_instance_number(model::Text id) {
  return id.substr(0, id.find(':'));
}

std::vector<model::Text> names_in(const model::Constraint& constraint) {
  std::vector<model::Text> names;
  const auto add = [&](const auto& each) {
    if constexpr (requires { each.resource; }) names = {each.resource};
    if constexpr (requires { each.primary; }) names = {each.dependent, each.primary};
    if constexpr (requires { each.then; }) names = {each.first, each.then};
    for (const model::ResourceSet& set : each.sets) {
      names.insert(names.end(), set.resources.begin(), set.resources.end());
    }
  };
  std::visit(add, constraint);
  std::erase(names, model::Text());
  return names;
}

/// Errs on the safe side: a pattern's submatch can make any name.
bool may_belong_to_resource(model::Text attribute) {
  return attribute.find("fail") != model::Text::npos || attribute.starts_with("master") ||
         attribute.starts_with('%');
}

bool rule_reads(const model::RulePtr& rule) {
  const auto reads = [](const model::Condition& condition) {
    if (const auto* nested = std::get_if<model::RulePtr>(&condition)) return rule_reads(*nested);
    const auto* test = std::get_if<model::AttributeExpression>(&condition);
    return test != nullptr && may_belong_to_resource(test->attribute);
  };
  return rule && (may_belong_to_resource(rule->score_attribute) ||
                  std::ranges::any_of(rule->conditions, reads));
}

bool sets_read(const model::AttributeSets& sets) {
  return std::ranges::any_of(sets, rule_reads, &model::AttributeSet::rule);
}

bool resource_reads(const model::ResourceConfig& config) {
  const auto operation_reads = [](const model::OperationConfig& operation) {
    return sets_read(operation.meta) || sets_read(operation.parameters);
  };
  return sets_read(config.meta) || sets_read(config.parameters) ||
         std::ranges::any_of(config.operations, operation_reads);
}

bool constraint_reads(const model::Constraint& constraint) {
  if (const auto* location = std::get_if<model::LocationConstraint>(&constraint)) {
    return rule_reads(location->rule);
  }
  const auto* colocation = std::get_if<model::ColocationConstraint>(&constraint);
  return colocation != nullptr && may_belong_to_resource(colocation->node_attribute);
}

/// Everything but the resources, the constraints and the states of the nodes.
model::Snapshot surroundings_of(const model::Snapshot& whole) {
  model::Snapshot out;
  out.pool = whole.pool;
  out.now = whole.now;
  out.utc_offset = whole.utc_offset;
  out.execution_date = whole.execution_date;
  out.quorate = whole.quorate;
  out.no_quorum_panic = whole.no_quorum_panic;
  out.dc_uuid = whole.dc_uuid;
  out.feature_set = whole.feature_set;
  out.from_file = whole.from_file;
  out.limited_status = whole.limited_status;
  out.cluster_properties = whole.cluster_properties;
  out.nodes = whole.nodes;
  out.resource_defaults = whole.resource_defaults;
  out.operation_defaults = whole.operation_defaults;
  out.templates = whole.templates;
  out.tags = whole.tags;
  out.tickets = whole.tickets;
  return out;
}

model::NodeState without_history(const model::NodeState& state) {
  return {state.id,     state.name,       state.in_ccm,      state.crmd,
          state.join,   state.expected,   state.node_fenced, state.node_in_maintenance,
          state.remote, state.attributes, state.utilization, {}};
}

}  // namespace

Components::Components(const policy::Status& status) : leaders_(status.snapshot->resources.size()) {
  const model::Snapshot& snapshot = *status.snapshot;
  std::iota(leaders_.begin(), leaders_.end(), Id{0});
  for (Id id = 0; id < leaders_.size(); ++id) {
    const model::ResourceConfig& config = snapshot.resources[id];
    // The histories of "web" and "web:1" cannot be told apart.
    join(id, by_name_.try_emplace(without_instance_number(config.id), id).first->second);
    if (config.parent) join(id, config.parent->value());
  }
  for (const policy::Resource& resource : status.resources) {
    if (!resource.launcher) continue;
    (void)join_names(status, {resource.id, status.resource(*resource.launcher).id});
  }
  for (const model::Constraint& constraint : snapshot.constraints) {
    constraints_.push_back(join_names(status, names_in(constraint)));
  }
  for (Id id = 0; id < leaders_.size(); ++id) leaders_[id] = leader_of(id);
  for (std::optional<Id>& id : constraints_) {
    if (id) id = leaders_[*id];
  }
}

Components::Id Components::leader_of(Id id) const {
  while (leaders_[id] != id) id = leaders_[id];
  return id;
}

std::optional<Components::Id> Components::of_resource(model::Text id) const {
  const auto found = by_name_.find(without_instance_number(id));
  return found == by_name_.end() ? std::nullopt : std::optional(leader_of(found->second));
}

std::optional<Components::Id> Components::join_names(const policy::Status& status,
                                                     const std::vector<model::Text>& names) {
  std::optional<Id> joined;
  for (const model::Text name : names) {
    const auto reference = policy::resolve_reference(status, name);
    if (!reference) continue;
    for (const policy::RscId member : reference->resources) {
      const std::optional<Id> id = of_resource(status.resource(member).id);
      if (id && joined) join(*id, *joined);
      if (!joined) joined = id;
    }
  }
  return joined;
}

model::Snapshot Components::part_of(const model::Snapshot& whole,
                                    const std::vector<bool>& included) const {
  const auto has = [&](model::Text resource) {
    const auto component = of_resource(resource);
    return component && included[*component];
  };
  model::Snapshot slice = surroundings_of(whole);
  // The resources refer to each other by their positions, so the others leave gaps.
  slice.resources.reserve(whole.resources.size());
  for (const model::ResourceConfig& config : whole.resources) {
    slice.resources.push_back(has(config.id) ? config : model::ResourceConfig());
  }
  for (const model::ConfigId id : whole.top_level) {
    if (has(whole.resource(id).id)) slice.top_level.push_back(id);
  }
  for (std::size_t i = 0; i < whole.constraints.size(); ++i) {
    const auto component = of_constraint(i);
    if (!component || included[*component]) slice.constraints.push_back(whole.constraints[i]);
  }
  for (const model::NodeState& state : whole.states) {
    auto& history = slice.states.emplace_back(without_history(state)).history;
    for (const model::HistoryResource& entry : state.history) {
      if (has(entry.id)) history.push_back(entry);
    }
  }
  return slice;
}

bool reads_attributes_of_resources(const model::Snapshot& snapshot) {
  return sets_read(snapshot.resource_defaults) || sets_read(snapshot.operation_defaults) ||
         std::ranges::any_of(snapshot.resources, resource_reads) ||
         std::ranges::any_of(snapshot.constraints, constraint_reads);
}

}  // namespace systole::crmd::prediction
