#include "crmd/admin/services/own_folders.h"

#include <algorithm>
#include <ranges>

#include "crmd/admin/mirrors/setup.h"
#include "crmd/admin/services/client_addresses.h"
#include "crmd/admin/services/comparison.h"
#include "crmd/admin/services/description.h"
#include "crmd/admin/services/first_start.h"
#include "crmd/admin/services/mirror_directories.h"
#include "crmd/survey/core/paths.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"
#include "lib/ocf/unit_name.h"

namespace systole::crmd::services {
namespace {

bool is_state_folder(const std::string& path) {
  return observer::lies_in_any(path, "/var/lib /var/spool");
}

/// The folders outside the mounts in which the observer of `source` finds or expects data.
std::vector<std::string> find_own_folders(const Service& wanted, xml::Element configuration,
                                          machines::Machine& source) {
  using Kind = observer::Member::Kind;
  observer::ClusterFacts cluster = observer::read_cluster_facts(configuration);
  observer::Service service{.name = wanted.name, .has_mirror = true, .is_new = true};
  for (const Member& each : wanted.members) {
    const std::string id = base::cat(service.members.size());
    if (each.agent.standard == "systemd")
      service.members.push_back({id, Kind::kUnit, ocf::unit_name(each.agent.type)});
    if (!each.traits().is_mount_agent()) continue;
    service.members.push_back({id, Kind::kMount, each.identity()});
    cluster.mounts.push_back(each.identity());
  }
  if (service.names_of(Kind::kUnit).empty()) return {};
  Comparison found = compare_nodes(service, cluster, source, {&source});
  found.drop_accepted(cluster);
  std::vector<std::string> folders;
  for (const NodeFinding& each : found.findings) {
    if (each.rule == model::readiness_rule::kDataOutside && is_state_folder(each.subject) &&
        each.repair.contains(" --mirror "))
      folders.push_back(each.subject);
  }
  return folders;
}

base::Result<void> try_mirror(const Words& words, const Service& wanted,
                              const std::string& running_on, Nodes& nodes) {
  const auto cluster = nodes.cluster();
  if (!cluster) return cluster.error();
  auto request = mirrors::parse_mirror_words(wanted.name, words.values(kMirror));
  if (!request) return request.error();
  const Member* mirror = wanted.first(model::AgentRole::kMirror);
  const std::string names = mirror->note("nodes");
  for (const std::string_view name : base::split(names, " ")) {
    if (!std::ranges::contains(request->nodes, name)) request->nodes.emplace_back(name);
  }
  request->from = mirror->note("from");
  request->running_on = running_on;
  request->service_addresses = service_addresses(**cluster, wanted);
  const auto setup = mirrors::survey_mirror(**cluster, *std::move(request), false);
  return setup ? base::Result<void>() : setup.error();
}

}  // namespace

base::Result<Words> with_own_folders(Words words, const Service& present,
                                     xml::Element configuration, Nodes& nodes, Work& work) {
  if (!words.has(kMirror)) return words;
  if (present.form != Service::Form::kAbsent) {
    const std::vector<std::string> mirrored = mirrored_directories(present);
    for (const std::string& each : mirrored | std::views::drop(1)) {
      if (is_state_folder(each) && !std::ranges::contains(words.values(kMirror), each))
        words.add(kMirror, each);
    }
    return words;
  }
  const auto wanted = as_added(present, words);
  if (!wanted || !nodes.is_local() || wanted->first(model::AgentRole::kMirror) == nullptr)
    return words;
  const std::string running_on = find_running_node(*wanted, nodes);
  const std::string from = wanted->first(model::AgentRole::kMirror)->note("from");
  const std::string& name = from.empty() ? running_on : from;
  const auto cluster = nodes.cluster();
  if (!cluster) return words;
  const auto source = name.empty() ? (*cluster)->own_session() : (*cluster)->session(name);
  if (!source) return words;
  const std::vector<std::string> folders = find_own_folders(*wanted, configuration, **source);
  if (folders.empty()) return words;
  Words more = words;
  for (const std::string& folder : folders) more.add(kMirror, folder);
  const std::string announcement =
      base::cat("The mirror also takes ", base::join(folders, " and "), ", where ", wanted->name,
                " keeps its state. To mirror only what you name, add --", kNoOwnFolders.name, ".");
  // If the named directories are wrong too, the review says so in the usual way.
  if (const auto tried = try_mirror(more, *wanted, running_on, nodes);
      !tried && try_mirror(words, *wanted, running_on, nodes))
    return {tried.error().code, base::cat(tried.error().message, "\n", announcement)};
  work.announcements.push_back(announcement);
  return more;
}

}  // namespace systole::crmd::services
