#include "crmd/admin/cli/check/facts.h"

#include <algorithm>

#include "crmd/health/table.h"
#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/model/scalars.h"
#include "policy/status/queries.h"

namespace systole::crmd::check_command {
namespace {

void index_pairs(xml::Element configuration, xml::Element parent, Facts& facts) {
  for (const xml::Element child : parent.children()) {
    if (!child.is("nvpair")) {
      index_pairs(configuration, child, facts);
    } else if (const xml::Element pair = cib::resolve_reference(configuration, child)) {
      facts.pair_ids.emplace(
          std::pair(std::string(parent.id()), std::string(pair.attribute_or("name", ""))),
          pair.id());
    }
  }
}

std::vector<policy::RscId> configured_primitives(const policy::Status& status) {
  std::set<std::string_view> wanted;
  for (const model::ResourceConfig& config : status.snapshot->resources) wanted.insert(config.id);
  std::vector<policy::RscId> primitives;
  for (std::uint32_t index = 0; index < status.resources.size(); ++index) {
    const policy::Resource& resource = status.resources[index];
    if (resource.is_primitive() && !resource.removed && wanted.erase(resource.base_id) > 0) {
      primitives.emplace_back(index);
    }
  }
  return primitives;
}

void add_duration(Facts& facts, OperationKey key, Milliseconds duration) {
  std::string& resource = std::get<0>(key);
  resource.resize(std::min(resource.size(), resource.rfind(':')));  // the number of an instance
  Durations& known = facts.durations[key];
  known = {.longest = std::max(known.longest, duration), .latest = duration};
}

void add_recorded_durations(const model::HistoryResource& resource, Facts& facts) {
  for (const model::HistoryOperation& op : resource.operations) {
    const auto time = base::parse_integer<std::int32_t>(op.exec_time);
    const bool succeeded = op.status == policy::op_status::kDone &&
                           (op.rc == policy::rc::kOk || op.rc == policy::rc::kRunningPromoted);
    if (!time || *time < 0 || !succeeded) continue;
    add_duration(facts, {std::string(resource.id), std::string(op.operation), op.interval_ms},
                 Milliseconds(*time));
  }
}

bool predates_promoted_role(std::string_view schema) {
  constexpr std::string_view kPrefix = "pacemaker-";
  if (!schema.starts_with(kPrefix) || schema == "pacemaker-next") return false;
  return model::compare_versions(schema.substr(kPrefix.size()), "3.7") < 0;
}

/// The nodes that an event shows to be members.
std::vector<std::string> members_in(const history::Event& event) {
  if (const auto* call = event.as<history::RollCall>()) return call->members;
  const auto* change = event.as<history::NodeChange>();
  if (change == nullptr || change->kind != history::NodeChange::Kind::kJoined) return {};
  return {change->node};
}

std::optional<ForgivenLoss> find_longest_forgiven_loss(const std::vector<history::Event>& events) {
  // The witness of release 0.6 waited for 7 s, and a node needs a while to join. A longer absence
  // without a fencing had another reason, such as a switch that cut off the witness too.
  constexpr std::chrono::seconds kLongestAbsence{10};
  std::optional<ForgivenLoss> longest;
  std::map<std::string, const history::Event*> losses;
  for (const history::Event& event : events) {
    const auto* fencing = event.as<history::Fencing>();
    if (fencing != nullptr && fencing->succeeded) losses.clear();
    const auto* change = event.as<history::NodeChange>();
    // The loss of a remote node has no members, and no witness decides on it.
    if (change != nullptr && change->kind == history::NodeChange::Kind::kLost &&
        !change->members.empty())
      losses[change->node] = &event;
    for (const std::string& node : members_in(event)) {
      const auto loss = losses.extract(node);
      if (loss.empty() || event.time - loss.mapped()->time > kLongestAbsence) continue;
      const history::Time began =
          loss.mapped()->time - loss.mapped()->as<history::NodeChange>()->detection;
      if (!longest || event.time - began > longest->silence)
        longest = ForgivenLoss{node, began, event.time - began};
    }
  }
  return longest;
}

}  // namespace

ocf::AgentName agent_name(const policy::Resource& resource) {
  const model::Agent& agent = resource.agent;
  return {std::string(agent.standard), std::string(agent.standard == "ocf" ? agent.provider : ""),
          std::string(agent.type)};
}

const ocf::Metadata* Facts::metadata(const policy::Resource& resource) const {
  const auto found = agents.find(ocf::to_string(agent_name(resource)));
  return found == agents.end() ? nullptr : &found->second;
}

const Durations* Facts::durations_of(const policy::Resource& resource, std::string_view operation,
                                     std::int64_t interval_ms) const {
  const auto found =
      durations.find({std::string(resource.base_id), std::string(operation), interval_ms});
  return found == durations.end() ? nullptr : &found->second;
}

void add_fencing(xml::Element cib, Facts& facts) {
  facts.uncovered = cib::read_witness_scope(cib).uncovered;
  std::vector<std::string> nodes = facts::cluster_nodes(facts.snapshot());
  // A configuration that has never run has no nodes yet, but the rules need them.
  if (nodes.empty() && facts.corosync) {
    for (const corosync_conf::Node& node : facts.corosync->nodes) nodes.push_back(node.name);
  }
  facts.fencing = {cib, nodes, facts.sbd};
}

Facts read_facts(const model::Snapshot& snapshot, xml::Element cib) {
  Facts facts;
  facts.status = policy::read_status(snapshot);
  facts.placement = policy::place(facts.status);
  facts.primitives = configured_primitives(facts.status);
  const policy::RuleContext now = policy::time_context(facts.status);
  for (const model::AttributeSet& set : snapshot.cluster_properties) {
    if (set.id == "cib-bootstrap-options") policy::collect({set}, now, facts.properties);
  }
  policy::collect(snapshot.cluster_properties, now, facts.properties);
  if (const xml::Element configuration = cib.first_child("configuration")) {
    index_pairs(configuration, configuration, facts);
  }
  if (predates_promoted_role(cib.attribute_or("validate-with", ""))) facts.promoted_role = "Master";
  for (const model::NodeState& state : snapshot.states) {
    for (const model::HistoryResource& resource : state.history) {
      add_recorded_durations(resource, facts);
    }
  }
  return facts;
}

void add_problems(xml::Element cib, const std::function<facts::FailedFencings()>& failed_fencings,
                  Facts& facts) {
  facts.problems = facts::status_view(policy::plan(facts.snapshot()), cib, !facts.whole_cib,
                                      failed_fencings, facts.corosync)
                       .problems;
  const xml::Element status = cib.first_child("status");
  if (status && status.first_child("node_state")) return;
  std::erase_if(facts.problems, [](const policy::view::Problem& each) {
    return !health::find_row(each.id)->has(health::kOfSettings);
  });
}

void add_history(const std::vector<history::Event>& events, Facts& facts) {
  facts.longest_forgiven_loss = find_longest_forgiven_loss(events);
  std::map<std::string, history::Time> lost;
  for (const history::Event& event : events) {
    if (const auto* action = event.as<history::Action>(); action != nullptr && !action->failed) {
      add_duration(facts, {action->resource, action->operation, action->interval.count()},
                   action->duration);
    }
    if (const auto* change = event.as<history::NodeChange>()) {
      if (change->kind == history::NodeChange::Kind::kLost) lost[change->node] = event.time;
      if (change->kind == history::NodeChange::Kind::kJoined) lost.erase(change->node);
    }
    const auto* fenced = event.as<history::Fencing>();
    if (fenced == nullptr) continue;
    // After a failure, the time until a later success depends on the administrator.
    const auto loss = lost.extract(fenced->target);
    if (!loss.empty() && fenced->succeeded && fenced->executor != "a human") {
      facts.fencing_times[fenced->target] = event.time - loss.mapped();
    }
  }
}

}  // namespace systole::crmd::check_command
