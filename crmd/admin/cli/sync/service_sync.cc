#include "crmd/admin/cli/sync/service_sync.h"

#include <algorithm>
#include <map>

#include "crmd/admin/cli/sync/options.h"
#include "crmd/admin/machines/witness_files.h"
#include "crmd/admin/services/candidates.h"
#include "crmd/admin/services/comparison.h"
#include "crmd/admin/services/guest_definition.h"
#include "crmd/survey/core/hosts_file.h"
#include "crmd/survey/core/paths.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"

namespace systole::crmd::sync_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using machines::Machine;
using services::NodeFinding;

struct ServiceNodes {
  observer::Service service;
  observer::ClusterFacts cluster;
  Machine* source = nullptr;
  std::vector<Machine*> all{};

  Result<std::vector<NodeFinding>> compare(machines::Runner& runner) const {
    services::Comparison found = services::compare_nodes(service, cluster, *source, all);
    found.drop_accepted(cluster);
    for (const std::string& gap : found.gaps)
      runner.say(cat(service.name, " was not compared on ", gap, "."));
    if (!found.gaps.empty() && found.findings.empty())
      return {Errc::kUnsupported,
              cat("the differences of ", service.name, " are unknown; name the paths to copy")};
    return std::move(found.findings);
  }
};

class ServiceSync {
 public:
  ServiceSync(cli::Call& call, machines::Runner& runner, const ServiceNodes& nodes)
      : call_(call),
        runner_(runner),
        nodes_(nodes),
        copies_(*nodes.source, copy_options(call, runner)) {}

  Result<int> run() {
    runner_.say(
        cat(nodes_.service.name, " runs on ", nodes_.source->name(), ", which is the source."));
    auto findings = nodes_.compare(runner_);
    if (auto planned = findings ? plan(*findings) : findings.error(); !planned)
      return planned.error();
    const bool has_work = !copies_.empty() || !further_steps_.empty();
    if (!has_work) runner_.say("There is nothing to copy.");
    // The user should see these before the question: a copy fails if its owner is missing.
    list("Copying does not repair these problems:", *findings,
         [](const NodeFinding& each) { return !services::is_repaired_by_sync(each); });
    if (call_.has(kOnlyShow)) return runner_.finish() + (has_work ? 2 : 0);
    const Result<void> done = has_work ? copy() : Result<void>();
    services::refresh_observers(nodes_.all);
    if (!done) return done.error();
    if (has_work) {
      // New settings can name an address or a folder that the standby lacks.
      list("These problems also remain:", nodes_.compare(runner_).value_or({}),
           [&](const NodeFinding& each) {
             return each.rule != model::readiness_rule::kFileDiffers ||
                    copies_.changes(each.subject) ||
                    std::ranges::count(*findings, each.text, &NodeFinding::text) == 0;
           });
    }
    return runner_.finish();
  }

 private:
  /// Prints the chosen findings that it has not printed before.
  void list(std::string heading, const std::vector<NodeFinding>& findings,
            const std::function<bool(const NodeFinding&)>& is_chosen) {
    for (const NodeFinding& each : findings) {
      if (!is_chosen(each) || !listed_.insert(each.text).second) continue;
      if (!heading.empty()) runner_.say(heading);
      heading.clear();
      runner_.say("  " + services::finding_line(each));
    }
  }

  Result<void> plan(const std::vector<NodeFinding>& findings) {
    namespace rule = model::readiness_rule;
    std::map<Machine*, std::set<std::string>> hosts;
    for (const NodeFinding& each : findings) {
      if (each.node == nodes_.source || !services::is_repaired_by_sync(each)) continue;
      if (each.rule == rule::kFileDiffers) {
        if (auto added = plan_file(*each.node, each.subject); !added) return added;
      } else if (each.rule == rule::kHostDiffers) {
        hosts[each.node].insert(each.subject);
      } else if (each.rule == rule::kGuestDiffers) {
        runner_.say(each.text + ".");
        further_steps_.push_back(
            services::define_guest_step(*nodes_.source, *each.node, each.subject));
      }
    }
    for (Machine* node : nodes_.all) {
      if (auto added = plan_hosts(*node, hosts[node]); !added) return added;
    }
    return {};
  }

  Result<void> plan_file(Machine& node, const std::string& path) {
    const auto own = nodes_.source->list(path, machines::Depth::kItself);
    if (!own) return own.error();
    // A folder is copied without its contents, but anything else can take a folder's place.
    const bool is_folder = !own->empty() && own->front().kind == machines::FileInfo::Kind::kFolder;
    const auto has_data = [&](const std::string& mount) {
      return machines::lies_in(path, mount) || (!is_folder && machines::lies_in(mount, path));
    };
    Result<void> safe =
        call_.has(change::kForce) || is_folder ? Result<void>() : services::check_shareable(path);
    if (path != observer::normal_path(path) || machines::is_witness_path(path) ||
        std::ranges::any_of(nodes_.cluster.mounts, has_data))
      safe = {Errc::kUnsafe, cat(path, " differs, but cannot be copied safely")};
    if (safe) return copies_.add_entry(node, path);
    runner_.say(cat(node.name(), ": ", safe.error().message, "."));
    return {};
  }

  Result<void> plan_hosts(Machine& node, const std::set<std::string>& differing) {
    if (differing.empty()) return {};
    const std::string path(observer::kHostsFile);
    const auto wanted = nodes_.source->read(path);
    const auto present = wanted ? node.read(path) : wanted;
    const auto listed = present ? node.list(path, machines::Depth::kItself) : present.error();
    if (!listed) return listed.error();
    if (listed->empty() || listed->front().kind != machines::FileInfo::Kind::kFile) {
      runner_.say(cat(node.name(), ": ", path, " differs, but is no regular file; edit it there."));
      return {};
    }
    std::set<std::string> names;
    for (const std::string& name : differing) {
      const bool is_extra = observer::with_host_entries("", wanted->value_or(""), {name}).empty();
      const char* fate = call_.has(kDelete) ? "will be removed." : "stays; see --delete.";
      runner_.say(cat(node.name(), ": the entry for ", name, " in ", path,
                      is_extra ? cat(" exists only there, and ", fate) : " differs."));
      if (!is_extra || call_.has(kDelete)) names.insert(name);
    }
    if (names.empty()) return {};
    further_steps_.push_back(machines::write_step(
        cat("Editing ", path, " on ", node.name(), "."), node, listed->front(),
        observer::with_host_entries(present->value_or(""), wanted->value_or(""), names)));
    return {};
  }

  Result<void> copy() {
    if (auto agreed = confirm_copies(call_); !agreed) return agreed;
    machines::Steps steps = copies_.steps();
    machines::append(steps, further_steps_);
    if (auto done = runner_.run(steps); !done) return done;
    runner_.say(cat("Each node keeps what was replaced in ", nodes_.source->backup_folder(), "."));
    // A standby reads its files when it starts.
    if (nodes_.service.is_cloned) copies_.advise_on_reloads();
    return {};
  }

  cli::Call& call_;
  machines::Runner& runner_;
  const ServiceNodes& nodes_;
  services::FileCopies copies_;
  machines::Steps further_steps_;
  std::set<std::string> listed_;
};

Result<std::string> choose_source(const policy::view::View& view, const observer::Service& service,
                                  const std::string& own) {
  const std::vector<std::string> serving = services::serving_nodes(view, service);
  if (serving.size() == 1) return serving.front();
  if (std::ranges::count(serving, own) > 0) return own;
  return {
      Errc::kUnsafe,
      cat(service.name, serving.empty() ? " does not run" : " runs on several other nodes",
          ", so the source is unknown; on the node with the right files, run: systole sync PATH")};
}

}  // namespace

Result<int> sync_service(cli::Call& call, machines::Runner& runner,
                         machines::RunningCluster& cluster, const observer::Service& service) {
  const auto own = cluster.own_session();
  const auto seen = own ? machines::observe(**own) : own.error();
  const auto name = seen ? choose_source(seen->view, service, (*own)->name()) : seen.error();
  const auto source = name ? cluster.session(*name) : name.error();
  if (!source) return source.error();
  const xml::Element configuration = seen->cib.document.root().first_child("configuration");
  ServiceNodes nodes{service, observer::read_cluster_facts(configuration), *source, {*source}};
  const auto resource = change::find_resource(configuration, service.name);
  if (!resource) return resource.error();
  for (const corosync_conf::Node& each : cluster.settings().nodes) {
    if (each.name == (*source)->name() ||
        !services::is_standby_for(configuration, *resource, each.name))
      continue;
    const auto node = cluster.session(each.name);
    if (!node) return node.error();
    nodes.all.push_back(*node);
  }
  return ServiceSync(call, runner, nodes).run();
}

}  // namespace systole::crmd::sync_command
