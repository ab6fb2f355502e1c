#include <algorithm>

#include "crmd/admin/cli/check/rules.h"
#include "crmd/facts/setting_names.h"
#include "lib/base/strings.h"
#include "lib/model/agent_traits.h"
#include "policy/status/queries.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;
using AgentState = machines::AgentReport::State;

bool is_banned(const Facts& facts, policy::RscId id, const policy::Node& node) {
  bool is_allowed = facts.status.options.symmetric;
  for (const model::Constraint& constraint : facts.snapshot().constraints) {
    const auto* location = std::get_if<model::LocationConstraint>(&constraint);
    if (location == nullptr || location->role == "Promoted" || location->role == "Master") continue;
    const auto named = policy::find_resource(facts.status, location->resource);
    // A constraint on one member of a group holds for all of them.
    if (!named || policy::top_of(facts.status, *named) != policy::top_of(facts.status, id))
      continue;
    if (!location->rule && !base::equal_ignoring_case(location->node, node.name)) continue;
    if (!location->rule && location->score == "-INFINITY") return true;
    is_allowed = true;
  }
  return !is_allowed;
}

std::vector<std::string> mounted_folders(const Facts& facts) {
  std::vector<std::string> folders;
  for (const policy::RscId id : facts.primitives) {
    if (!model::traits_of(facts.status.resource(id).agent).is_mount_agent()) continue;
    const auto folder = policy::parameters_on(facts.status, id, std::nullopt).find("directory");
    if (folder && !folder->empty()) folders.emplace_back(*folder);
  }
  return folders;
}

bool follows_mount(const Facts& facts, const policy::Resource& resource) {
  if (!resource.parent) return false;
  for (const policy::RscId sibling : facts.status.resource(*resource.parent).children) {
    if (&facts.status.resource(sibling) == &resource) break;
    if (model::traits_of(facts.status.resource(sibling).agent).is_mount_agent()) return true;
  }
  return false;
}

/// The values that the agent uses, with the defaults of its metadata.
change::Parameters values_of(const machines::AgentRequest& request, const ocf::Metadata* metadata) {
  change::Parameters values = request.parameters;
  if (metadata == nullptr) return values;
  for (const ocf::ParameterMetadata& parameter : metadata->parameters)
    values.emplace(parameter.name, parameter.default_value.value_or(""));
  return values;
}

/// Agents such as PAF and DRBD refuse to validate without what a real operation gets.
void add_operation_environment(const Facts& facts, policy::RscId id, policy::NodeId node,
                               machines::AgentRequest& request) {
  if (request.agent.standard != "ocf") return;
  const auto add = [&](std::string_view name, const auto& value) {
    request.parameters.emplace("CRM_meta_" + crmd::facts::with_underscores(name), cat(value));
  };
  add("on_node", facts.status.node(node).name);
  if (const auto owner = policy::clone_of(facts.status, id)) {
    const policy::Resource& clone = facts.status.resource(*owner);
    add("clone", 0);
    add("clone_max", clone.clone.max);
    add("clone_node_max", clone.clone.node_max);
    add("notify", clone.clone.notify ? "true" : "false");
    add("globally_unique", clone.unique ? "true" : "false");
    for (const std::string_view role : {"master", "promoted"}) {
      if (!clone.clone.promotable) break;
      add(cat(role, "_max"), clone.clone.promoted_max);
      add(cat(role, "_node_max"), clone.clone.promoted_node_max);
    }
  }
  for (const auto& [name, value] : facts.status.resource(id).meta) add(name, value);
}

void add_question(const Facts& facts, policy::RscId id, policy::NodeId node,
                  NodeQuestions& questions) {
  const policy::Resource& resource = facts.status.resource(id);
  machines::AgentRequest request{agent_name(resource), std::string(resource.base_id)};
  for (const model::NameValue& pair : policy::parameters_on(facts.status, id, node)) {
    request.parameters.emplace(pair.name, pair.value);
  }
  if (follows_mount(facts, resource)) questions.only_installed.insert(request.resource);
  if (policy::clone_of(facts.status, id)) questions.cloned.insert(request.resource);
  questions.members.push_back(
      {request.resource, request.agent, values_of(request, facts.metadata(resource))});
  for (const auto& parameter : questions.members.back().parameters) {
    const auto contains = [&](std::string_view folder) {
      return machines::lies_in(parameter.second, folder);
    };
    if (std::ranges::any_of(questions.mounted, contains) &&
        !model::traits_of(request.agent).is_mount_agent())
      questions.only_installed.insert(request.resource);
  }
  add_operation_environment(facts, id, node, request);
  questions.agents.push_back(std::move(request));
}

/// Some agents refuse parameters with which they run well, as nginx does with its default URL. For
/// a resource that runs, a refusal therefore counts only if another node accepts it.
bool is_false_alarm(const Facts& facts, const std::string& resource) {
  const auto accepts = [&](const auto& entry) {
    const auto report = entry.second.agents.find(resource);
    return report != entry.second.agents.end() && report->second.state == AgentState::kReady;
  };
  const auto runs = [&](const policy::Resource& each) {
    return each.base_id == resource && !each.active_on.empty() && !each.failed;
  };
  return std::ranges::none_of(facts.standby, accepts) &&
         std::any_of(facts.status.resources.begin(), facts.status.resources.end(), runs);
}

/// One finding for each resource that has one of `states` on some node.
Findings find_agents(const Facts& facts, const std::vector<AgentState>& states,
                     std::string_view fix) {
  std::map<std::string, std::vector<std::string>> problems;
  for (const auto& [node, answers] : facts.standby) {
    for (const auto& [resource, report] : answers.agents) {
      if (std::ranges::count(states, report.state) == 0) continue;
      if (report.state == AgentState::kInvalid && is_false_alarm(facts, resource)) continue;
      problems[resource].push_back(cat(node, " cannot run ", resource, ": ", report.reason, "."));
    }
  }
  Findings findings;
  for (const auto& [resource, sentences] : problems) {
    findings.push_back({.subject = resource,
                        .problem = base::join(sentences, " "),
                        .consequence = cat("A failover of ", resource, " to that node fails."),
                        .fix = std::string(fix)});
  }
  return findings;
}

}  // namespace

std::map<std::string, NodeQuestions> standby_questions(const Facts& facts) {
  std::map<std::string, NodeQuestions> questions;
  const std::vector<std::string> mounted = mounted_folders(facts);
  for (const policy::NodeId node_id : facts.status.node_order) {
    const policy::Node& node = facts.status.node(node_id);
    if (node.is_guest() || node.only_votes) continue;
    NodeQuestions& asked = questions[std::string(node.name)];
    asked.mounted = mounted;
    for (const policy::RscId id : facts.primitives) {
      const policy::Resource& resource = facts.status.resource(id);
      const bool has_program =
          !resource.is_remote_connection && !resource.agent.type.empty() &&
          !policy::bundle_of(facts.status, id) &&
          (!resource.is_fence_device() ||
           (resource.agent.type.starts_with("fence_") && !node.is_remote_kind()));
      if (has_program && !is_banned(facts, id, node)) add_question(facts, id, node_id, asked);
    }
  }
  return questions;
}

Findings find_missing_agents(const Facts& facts) {
  Findings findings = find_observed(facts, {.id = model::readiness_rule::kAgentMissing,
                                            .risk = "The service cannot start on that node."});
  // The agents also know what they need themselves, and whether even the serving node lacks it.
  for (Finding& each :
       find_agents(facts, {AgentState::kMissing, AgentState::kIncomplete},
                   "Install the package there, or ban the resource from that node.")) {
    const auto observed = std::ranges::find(findings, each.subject, &Finding::subject);
    if (observed == findings.end()) {
      findings.push_back(std::move(each));
    } else {
      observed->problem = each.problem;
      observed->consequence = each.consequence;
    }
  }
  return findings;
}

Findings find_invalid_agents(const Facts& facts) {
  return find_agents(facts, {AgentState::kInvalid}, "Correct the node or the parameters.");
}

}  // namespace systole::crmd::check_command
