#include "crmd/admin/cli/check/compare_nodes.h"

#include <algorithm>
#include <ranges>

#include "crmd/admin/services/comparison.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"

namespace systole::crmd::check_command {
namespace {

using Machines = std::vector<machines::Machine*>;

bool runs_member(const Facts& facts, const observer::Service& service, const std::string& node) {
  const auto is_there = [&](policy::NodeId id) { return facts.status.node(id).name == node; };
  const bool has_program = std::ranges::any_of(service.members, &observer::Member::is_program);
  return std::any_of(
      facts.status.resources.begin(), facts.status.resources.end(),
      [&](const policy::Resource& each) {
        const auto member = std::ranges::find(service.members, each.base_id, &observer::Member::id);
        return member != service.members.end() && member->is_program() == has_program &&
               !each.failed && std::ranges::any_of(each.active_on, is_there);
      });
}

/// The paths that no service's profile covers, by the nodes that need them.
std::map<Machines, std::vector<std::string>> group_paths(const Machines& nodes,
                                                         const Facts& facts) {
  std::set<std::string> present;
  for (const auto& entry : facts.standby)
    present.insert(entry.second.present.begin(), entry.second.present.end());
  std::map<Machines, std::vector<std::string>> groups;
  for (const std::string& path : present) {
    Machines users = nodes;
    std::erase_if(users, [&](const auto* node) {
      return !facts.standby.at(node->name()).asked.contains(path);
    });
    std::stable_partition(users.begin(), users.end(), [&](const auto* node) {
      return facts.standby.at(node->name()).present.contains(path);
    });
    if (users.size() > 1) groups[users].push_back(path);
  }
  return groups;
}

services::ComparedService with_source(const observer::Service& service, const Machines& nodes,
                                      const Facts& facts) {
  const auto serving = std::ranges::find_if(
      nodes, [&](const auto* node) { return runs_member(facts, service, node->name()); });
  return {service, serving == nodes.end() ? nodes.front() : *serving, nodes};
}

void add_findings(const services::ComparedService& compared, services::Comparison found,
                  Facts& facts, std::set<std::string>& gaps) {
  const observer::Service& service = compared.service;
  const machines::Machine& source = *compared.source;
  for (const std::string& gap : found.gaps) gaps.insert(base::cat("The files on ", gap, "."));
  if (!found.is_complete)
    gaps.insert(
        base::cat("Some files of ", service.name, ": ",
                  found.unseen.empty() ? "the observer has not seen them all" : found.unseen, "."));
  for (services::NodeFinding& each : found.findings) {
    if (service.is_cloned || !runs_member(facts, service, source.name()))
      services::repair_by_path(each, source.name(), each.node->name());
    facts.standby.at(each.node->name()).differences.push_back(each);
  }
}

}  // namespace

std::vector<std::string> compare_nodes(const Machines& nodes, xml::Element configuration,
                                       Facts& facts) {
  const observer::ClusterFacts cluster = observer::read_cluster_facts(configuration);
  std::vector<services::ComparedService> compared;
  for (const observer::Service& service : observer::read_services(configuration)) {
    if (std::ranges::none_of(service.members, &observer::Member::is_program) &&
        service.names_of(observer::Member::Kind::kMount).empty())
      continue;
    Machines allowed = nodes;
    std::erase_if(allowed, [&](const auto* node) {
      return !facts.standby.at(node->name()).agents.contains(service.members.front().id);
    });
    if (allowed.size() > 1) compared.push_back(with_source(service, allowed, facts));
  }
  for (const auto& [users, paths] : group_paths(nodes, facts))
    compared.push_back(with_source({.name = "the cluster", .paths = paths}, users, facts));
  // A profile can have a megabyte, and a message is limited.
  constexpr std::ptrdiff_t kServicesAtOnce = 32;
  std::set<std::string> gaps;
  for (const auto batch : std::views::chunk(compared, kServicesAtOnce)) {
    for (auto&& [service, found] :
         std::views::zip(batch, services::compare_services(batch, cluster)))
      add_findings(service, std::move(found), facts, gaps);
  }
  return {gaps.begin(), gaps.end()};
}

}  // namespace systole::crmd::check_command
