#include "crmd/admin/services/candidates.h"

#include <algorithm>

#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/services/service_index.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"

namespace systole::crmd::services {
namespace {

xml::Element top_level_of(xml::Element resource) {
  while (resource.parent() && !resource.parent().is("resources")) resource = resource.parent();
  return resource;
}

enum class Moves : std::uint8_t { kCount, kIgnore };

/// A rule counts as allowing every node.
bool may_run_on(xml::Element configuration, xml::Element top, const std::string& node,
                Moves moves) {
  const xml::Element properties = configuration.first_child("crm_config");
  const xml::Element constraints = configuration.first_child("constraints");
  if (!properties || !constraints) return true;
  bool is_allowed =
      base::parse_bool(
          change::value_of(properties, change::kProperties, "symmetric-cluster").value_or(""))
          .value_or(true);
  const std::vector<xml::Element> parts = change::elements_in(top);
  for (const xml::Element each : constraints.children("rsc_location")) {
    if (moves == Moves::kIgnore && each.id().starts_with("cli-ban-")) continue;
    if (each.attribute("role") ||
        !base::equal_ignoring_case(each.attribute_or("node", node), node) ||
        std::ranges::count(parts, each.attribute_or("rsc", "?"), &xml::Element::id) == 0)
      continue;
    if (each.attribute("score") == "-INFINITY") return false;
    is_allowed = true;
  }
  return is_allowed;
}

std::set<std::string> excluded_nodes_of(const change::Preview& preview, const ServiceIndex& index,
                                        xml::Element primitive) {
  const xml::Element top = top_level_of(primitive);
  const xml::Document excerpt = index.excerpt(std::string(top.id()));
  const xml::Element configuration = excerpt.root().first_child("configuration");
  // The mirror of a renamed service has kept its name, unlike its clone.
  const model::AgentTraits traits = cib::traits_of(primitive);
  std::string_view service = top.id();
  if (traits.is(model::AgentRole::kMirror) && service.ends_with(traits.companion_suffix))
    service.remove_suffix(traits.companion_suffix.size());
  const std::vector<std::string> mirrored = mirrors::nodes_of_mirror(configuration, service);
  std::set<std::string> excluded;
  for (const policy::view::Node& node : preview.prediction.after.nodes) {
    if (!may_run_on(configuration, top, node.name, Moves::kCount) ||
        (!mirrored.empty() && std::ranges::count(mirrored, node.name) == 0))
      excluded.insert(node.name);
  }
  return excluded;
}

/// The members before it may provide what it needs.
bool comes_after_storage(xml::Element primitive) {
  if (!primitive.parent().is("group")) return false;
  for (const xml::Element sibling : primitive.parent().children("primitive")) {
    if (sibling == primitive) break;
    const model::AgentTraits traits = cib::traits_of(sibling);
    if (traits.is(model::AgentRole::kMount) || traits.is(model::AgentRole::kVolume)) return true;
  }
  return false;
}

/// False if it needs a disk that is not mounted yet, the value of a rule, or what the cluster tells
/// a clone.
bool can_be_validated(const Candidate& candidate) {
  const Member& member = candidate.member;
  if (member.is_opaque || member.is(model::AgentRole::kMirror) ||
      member.parameter("device").starts_with("/dev/drbd"))
    return false;
  const xml::Element top = top_level_of(candidate.primitive);
  if (!member.traits().is_native && !top.is("group") && !top.is("primitive")) return false;
  const bool needs_no_data = member.is(model::AgentRole::kAddress) ||
                             member.is(model::AgentRole::kExport) ||
                             member.is(model::AgentRole::kCheck);
  return needs_no_data || !comes_after_storage(candidate.primitive);
}

/// The cluster stops a resource whose probe fails. If an untested agent fails that too, every node
/// is fenced after each boot.
base::Result<void> try_probe(machines::Machine& node, const Candidate& candidate, Work& work) {
  const Member& member = candidate.member;
  const xml::Element top = top_level_of(candidate.primitive);
  if (!candidate.is_new || member.agent.standard != "ocf" || member.traits().is_native ||
      member.is_opaque || (!top.is("group") && !top.is("primitive")))
    return {};
  machines::AgentRequest request{member.agent, member.id, member.parameters};
  request.parameters.emplace(machines::kProbeParameter, "true");
  const auto report = node.check_agent(request);
  if (!report) return report.error();
  if (report->state == machines::AgentReport::State::kProbeFails) {
    work.objections.insert(
        base::cat(cannot_run(node.name(), member.id), report->reason, "; see systole agent test)"));
  }
  return {};
}

}  // namespace

std::vector<Candidate> find_candidates(const change::Preview& preview,
                                       const std::set<std::string>& also) {
  std::map<std::string, Member> before;
  std::set<std::string> claims;
  for (const xml::Element element :
       change::elements_in(preview.cib.root().first_child("configuration"))) {
    if (!element.is("primitive")) continue;
    const Member member = read_member(element);
    claims.insert(claim_of(member));
    before.emplace(member.id, member);
  }
  claims.erase("");
  const ServiceIndex index(preview.configuration.root());
  std::vector<Candidate> candidates;
  for (const xml::Element element : change::elements_in(preview.configuration.root())) {
    if (!element.is("primitive") || element.parent().is("bundle")) continue;
    const Member member = read_member(element);
    const auto old = before.find(member.id);
    const bool is_same = old != before.end() && old->second.agent == member.agent &&
                         old->second.parameters == member.parameters;
    const bool is_no_program = member.agent.type.empty() || member.agent.type == "remote" ||
                               member.is(model::AgentRole::kFenceDevice);
    if (is_no_program || (is_same && !also.contains(member.id))) continue;
    candidates.push_back({member, element, claims.contains(claim_of(member)),
                          excluded_nodes_of(preview, index, element), old == before.end()});
  }
  return candidates;
}

bool is_standby_for(xml::Element configuration, xml::Element top, const std::string& node) {
  const std::vector<std::string> mirrored =
      mirrors::nodes_of_mirror(configuration, std::string(top.id()));
  return !only_votes(configuration, node) && may_run_on(configuration, top, node, Moves::kIgnore) &&
         (mirrored.empty() || std::ranges::count(mirrored, node) > 0);
}

std::string cannot_run(const std::string& node, const std::string& member) {
  return base::cat(node, " cannot run ", member, " (");
}

base::Result<void> validate_candidate(machines::Machine& node, const Candidate& candidate,
                                      Work& work) {
  using State = machines::AgentReport::State;
  const Member& member = candidate.member;
  const auto report = node.check_agent({member.agent, member.id, member.parameters});
  if (!report) return report.error();
  if (report->is_active) work.origins[member.id].running.insert(node.name());
  const bool is_invalid = report->state == State::kInvalid;
  const bool is_sure =
      report->state == State::kIncomplete || (is_invalid && member.traits().is_native);
  if (is_invalid && member.is(model::AgentRole::kReach)) {
    work.warnings.insert(base::cat(node.name(), ": ", report->reason, "."));
  } else if (report->state == State::kMissing || (is_sure && can_be_validated(candidate))) {
    work.objections.insert(base::cat(cannot_run(node.name(), member.id), report->reason, ")"));
  } else if (is_invalid && can_be_validated(candidate)) {
    // Some agents of others refuse parameters with which they run well.
    work.warnings.insert(
        base::cat(member.id, " does not validate on ", node.name(), ": ", report->reason, "."));
  }
  return report->state == State::kMissing ? base::Result<void>() : try_probe(node, candidate, work);
}

}  // namespace systole::crmd::services
