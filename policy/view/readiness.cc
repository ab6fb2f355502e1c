#include "policy/view/readiness.h"

#include <algorithm>

#include "lib/model/readiness.h"
#include "policy/view/parts.h"

namespace systole::policy::view {
namespace {

/// The report of one node.
struct Observation {
  bool has_node_finding = false;
  std::map<std::string, model::ServiceReadiness> services{};
};

/// Returns whether any of the findings is not accepted.
bool add_findings(const model::ReadinessFindings& findings, Finding shown, View& view) {
  const std::size_t before = view.findings.size();
  for (const model::ReadinessFinding& each : findings) {
    if (model::is_accepted(view.accepted, each.rule, each.subject)) continue;
    shown.rule = each.rule;
    shown.subject = each.subject;
    shown.text = each.text;
    shown.repair = each.repair;
    shown.repair_node = each.repair_node;
    view.findings.push_back(shown);
  }
  return view.findings.size() > before;
}

std::vector<Observation> read_observations(const Status& status, View& view) {
  std::vector<Observation> observations(view.nodes.size());
  for (std::size_t i = 0; i < view.nodes.size(); ++i) {
    Node& node = view.nodes[i];
    if (node.state != NodeState::kOnline || node.only_votes) continue;
    const model::ReadinessReport report = model::parse_readiness_value(
        status.nodes[i].attributes.value_or(model::kReadinessAttribute, ""));
    // A job keeps no node from taking a service over.
    model::ReadinessFindings of_jobs;
    model::ReadinessFindings others;
    for (const model::ReadinessFinding& each : report.of_node)
      (each.rule.starts_with("job-") ? of_jobs : others).push_back(each);
    const Finding shown{.kind = Finding::Kind::kOfNode, .node = node.name};
    observations[i].has_node_finding = add_findings(others, shown, view);
    add_findings(of_jobs, shown, view);
    for (const model::ServiceReadiness& each : report.services) {
      observations[i].services.emplace(each.service, each);
      node.is_observed = node.is_observed || each.is_complete;
    }
  }
  return observations;
}

/// Keeps the first reason.
Readiness unknown_because(std::string reason, Service& service) {
  if (service.standby_reason.empty()) service.standby_reason = std::move(reason);
  return Readiness::kUnknown;
}

/// Adds what one node has found for a service.
Readiness add_entry(const Observation& observation, const std::string& node, Service& service,
                    View& view) {
  const auto found = observation.services.find(service.name);
  // A comparison with a node that the service has left says nothing about the present.
  if (found == observation.services.end() ||
      std::ranges::count(view.resources[service.main].nodes, found->second.source) == 0) {
    service.is_compared = false;
    return unknown_because("no report from the observer of " + node, service);
  }
  const model::ServiceReadiness& entry = found->second;
  const bool is_whole = entry.is_complete && entry.omitted == 0;
  service.is_compared = service.is_compared && is_whole;
  if (add_findings(entry.findings, {.service = service.name, .node = node}, view)) {
    view.findings.back().omitted = entry.omitted;
    return Readiness::kNotReady;
  }
  if (is_whole) return Readiness::kReady;
  return unknown_because(entry.gap.empty() ? "the report of " + node + " is incomplete" : entry.gap,
                         service);
}

Readiness observed_readiness(const std::vector<Observation>& observations, const Takeover& takeover,
                             Service& service, View& view) {
  Readiness worst = Readiness::kReady;
  service.is_compared = !takeover.candidates.empty();
  for (std::uint32_t i = 0; i < view.nodes.size(); ++i) {
    const std::string& node = view.nodes[i].name;
    const bool serves = std::ranges::count(view.resources[service.main].nodes, node) > 0;
    if (!serves && std::ranges::count(takeover.candidates, NodeId(i)) == 0) continue;
    const Readiness readiness = add_entry(observations[i], node, service, view);
    const bool is_standby = std::ranges::count(takeover.standbys, NodeId(i)) > 0;
    if (serves || is_standby) worst = std::max(worst, readiness);
    if (is_standby && observations[i].has_node_finding) worst = Readiness::kNotReady;
  }
  return worst;
}

Readiness mirror_readiness(const View& view, const Service& service, const Takeover& takeover) {
  Readiness readiness = service.mirror ? Readiness::kUnknown : Readiness::kReady;
  for (const MirrorCopy& copy : view.mirror_copies) {
    const auto has_it = [&](NodeId node) { return view.nodes[node.value()].name == copy.node; };
    if (copy.mirror != service.mirror || std::ranges::none_of(takeover.standbys, has_it)) continue;
    if (copy.is_current() && !(copy.report && copy.report->is_stalled)) return Readiness::kReady;
    readiness = Readiness::kNotReady;
  }
  return readiness;
}

/// A ban also bars the promotion of the standby, for which no-standby would blame the replication.
void withdraw_missing_standby(const Service& service, View& view) {
  std::vector<ResourceIndex> parts = service.companions;
  parts.push_back(service.main);
  for (const ResourceIndex index : parts) {
    Resource& part = view.resources[index];
    if (!part.lacks_standby || part.obstacle) continue;
    part.lacks_standby = false;
    part.health = Health::kHealthy;
  }
}

void add_takeover(const std::vector<Observation>& observations, const Takeover& takeover,
                  Service& service, View& view) {
  view.findings.insert(view.findings.end(), takeover.causes.begin(), takeover.causes.end());
  if (takeover.is_tied || !takeover.causes.empty()) withdraw_missing_standby(service, view);
  Readiness readiness = mirror_readiness(view, service, takeover);
  if (readiness == Readiness::kUnknown)
    unknown_because("no standby has reported the state of its copy of the mirror", service);
  if (takeover.verdict == Takeover::Verdict::kStops) readiness = Readiness::kNotReady;
  if (takeover.verdict == Takeover::Verdict::kUnknown)
    readiness = std::max(readiness,
                         unknown_because("too many resources to simulate the failover", service));
  if (view.resources[service.main].instances || takeover.is_tied) {
    // A command's ban hides the findings only for the length of a move.
    const auto is_moving = [&](ResourceIndex each) {
      return view.resources[each].has_temporary_ban;
    };
    service.is_compared =
        !is_moving(service.main) && std::ranges::none_of(service.companions, is_moving);
  } else {
    readiness = std::max(readiness, observed_readiness(observations, takeover, service, view));
  }
  service.standby = readiness;
  if (readiness != Readiness::kUnknown) service.standby_reason.clear();
}

}  // namespace

void add_readiness(const Status& status, const std::vector<std::optional<Takeover>>& takeovers,
                   View& view) {
  const std::vector<Observation> observations = read_observations(status, view);
  for (std::size_t i = 0; i < takeovers.size(); ++i) {
    if (const auto& takeover = takeovers[i])
      add_takeover(observations, *takeover, view.services[i], view);
  }
}

}  // namespace systole::policy::view
