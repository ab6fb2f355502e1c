#include <algorithm>
#include <filesystem>

#include "crmd/admin/change/application.h"
#include "crmd/admin/cli/sync/options.h"
#include "crmd/admin/cli/sync/service_sync.h"
#include "crmd/admin/machines/corosync_key.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/machines/site.h"
#include "crmd/admin/machines/watched_paths.h"
#include "crmd/admin/machines/witness_files.h"
#include "crmd/admin/services/cluster_files.h"
#include "crmd/admin/services/comparison.h"
#include "crmd/survey/request.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"

namespace systole::crmd::sync_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using machines::lies_in;
using machines::Machine;

constexpr cli::CommandOption kForget{"forget", 0, "",
                                     "Stop watching these paths, and copy nothing"};

constexpr std::string_view kSyncHelp =
    "Copies files and folders from this node to all others, with their owner and mode. It shows\n"
    "the differences first, and asks. Each node keeps the replaced versions below\n"
    "/var/lib/systole/replaced, and also what --delete removes. 'systole check' compares these\n"
    "paths from then on. Without a path, the command copies those again. It needs root or sudo.\n"
    "\n"
    "With a service, it copies what that service uses from the serving node to the standbys:\n"
    "files, entries of /etc/hosts, and a guest's definition. It lists the other differences.\n"
    "\n"
    "Examples:\n"
    "  Make the standby of a service ready, from any node:\n"
    "    systole sync web\n"
    "  Give the standby the same web server configuration:\n"
    "    systole sync /etc/nginx\n"
    "\n"
    "Exit status: 0 copied or nothing to copy, 2 --dry-run has found differences. Failures of\n"
    "the command have codes from 64 up.";

/// The path without links among its folders, and for a link also what that leads to.
Result<std::vector<std::string>> real_paths(const std::string& word) {
  std::error_code error;
  std::filesystem::path path = std::filesystem::absolute(word, error).lexically_normal();
  if (!path.has_filename()) path = path.parent_path();
  if (!error) path = std::filesystem::weakly_canonical(path.parent_path(), error) / path.filename();
  std::vector<std::string> paths = {path};
  std::error_code dangling;
  if (const auto target = std::filesystem::canonical(path, dangling); !dangling && target != path) {
    paths.push_back(target);
  }
  const auto is_line = [](const std::string& each) { return base::printable(each) == each; };
  if (!word.empty() && !error && std::ranges::all_of(paths, is_line)) return paths;
  return {Errc::kUsage, cat("'", word, "' cannot be copied; a path must be one line of text")};
}

Result<machines::WatchedPaths> named_paths(const cli::Call& call) {
  machines::WatchedPaths paths;
  for (const std::string& word : call.arguments()) {
    const auto real = real_paths(word);
    if (!real) return real.error();
    paths.insert(real->begin(), real->end());
  }
  if (call.has(change::kForce) || call.has(kForget)) return paths;
  for (const std::string& path : paths) {
    if (auto shareable = services::check_shareable(path); !shareable) return shareable.error();
  }
  return paths;
}

/// The directory is empty on the standby, so a copy from there would replace or delete live data.
Result<void> check_outside_data(Machine& node, const machines::WatchedPaths& paths) {
  // A cluster that has never started has no CIB, and no data.
  const auto cib = machines::read_own_cib(node);
  if (!cib) return {};
  for (const std::string& directory : services::data_directories(cib->root())) {
    for (const std::string& path : paths) {
      if (!lies_in(path, directory) && !lies_in(directory, path)) continue;
      return {Errc::kUnsafe,
              cat(path, " cannot be copied, because a service mounts its data on ", directory)};
    }
  }
  return {};
}

Result<void> compare_all(services::FileCopies& work, const std::vector<Machine*>& all,
                         const machines::WatchedPaths& paths) {
  if (auto safe = check_outside_data(*all.back(), paths); !safe) return safe;
  for (const std::string& path : paths) {
    const auto contains = [&](const std::string& other) {
      return other != path && lies_in(path, other);
    };
    const auto own = all.back()->list(path, machines::Depth::kTree);
    if (!own) return own.error();
    if (own->empty())
      return {Errc::kNoSuchFile,
              cat(path, " does not exist on this node; if it is watched, see --forget")};
    if (machines::is_witness_path(path))
      return {Errc::kUnsafe,
              cat(path,
                  " belongs to the witness; to repair that, run: systole fence add witness HOST")};
    if (std::ranges::any_of(paths, contains)) continue;
    for (Machine* node : all) {
      if (auto done = node == all.back() ? Result<void>() : work.add_tree(*node, path, *own); !done)
        return done;
    }
  }
  return {};
}

/// Corosync must load its key if that is copied now, or was copied by a run that then failed.
Result<machines::Steps> plan_copies(services::FileCopies& work, const std::vector<Machine*>& all,
                                    const machines::WatchedPaths& compared,
                                    const std::string& key) {
  const bool covers_key =
      std::ranges::any_of(compared, [&](const std::string& path) { return lies_in(key, path); });
  if (!covers_key) return work.steps();
  const auto must_load = work.changes(key) ? true : machines::has_unloaded_key(*all.back());
  if (!must_load) return must_load.error();
  return *must_load ? machines::key_rollout(all, work.steps()) : work.steps();
}

/// The service that the arguments name. A file of the same name takes precedence.
Result<std::vector<observer::Service>> named_service(const cli::Call& call,
                                                     machines::Runner& runner,
                                                     machines::RunningCluster& cluster) {
  std::vector<observer::Service> named;
  const auto own = cluster.own_session();
  const auto cib = own ? machines::read_own_cib(**own) : own.error();
  const xml::Element configuration =
      cib ? cib->root().first_child("configuration") : xml::Element();
  if (!configuration || call.has(kForget)) return named;
  for (observer::Service& each : observer::read_services(configuration)) {
    if (std::ranges::count(call.arguments(), each.name) == 0) continue;
    std::error_code error;
    if (std::filesystem::exists(std::filesystem::symlink_status(each.name, error))) {
      runner.say(cat(each.name, " means ./", each.name,
                     " here. For the service, run the command in another folder."));
    } else {
      named.push_back(std::move(each));
    }
  }
  if (named.empty() || call.arguments().size() == 1) return named;
  return {Errc::kUsage, "name either one service, or paths"};
}

Result<int> synchronize(cli::Call& call, machines::Runner& runner) {
  auto cluster = machines::RunningCluster::open(call);
  const auto service = cluster ? named_service(call, runner, *cluster) : cluster.error();
  if (service && !service->empty()) return sync_service(call, runner, *cluster, service->front());
  auto paths = named_paths(call);
  if (!paths) return paths.error();
  const auto all = service ? cluster->sessions() : service.error();
  auto watched = all ? machines::read_watched_paths(*all->back()) : all.error();
  if (!watched) return watched.error();
  if (paths->empty() && (call.has(kForget) || watched->empty()))
    return {Errc::kUsage, "name a path or a service"};
  services::FileCopies work(*all->back(), copy_options(call, runner));
  machines::WatchedPaths compared;
  if (call.has(kForget)) {
    std::erase_if(*watched, [&](const std::string& path) { return paths->contains(path); });
  } else {
    compared = paths->empty() ? *watched : *paths;
    // An earlier release may have put an account database on the list.
    for (const std::string& path : compared) {
      if (auto safe = services::check_no_accounts(path); !safe && !call.has(change::kForce))
        return safe.error();
    }
    if (auto done = compare_all(work, *all, compared); !done) return done.error();
    watched->merge(*paths);
    if (work.empty()) runner.say("There is nothing to copy.");
  }
  if (call.has(kOnlyShow)) return runner.finish() + (work.empty() ? 0 : 2);
  if (auto agreed = work.empty() ? Result<void>() : confirm_copies(call); !agreed)
    return agreed.error();
  auto steps = plan_copies(work, *all, compared, machines::key_path(cluster->conf()));
  if (!steps) return steps.error();
  for (Machine* node : *all) steps->push_back(machines::write_watched_paths(*node, *watched));
  if (auto done = runner.run(*steps); !done) return done.error();
  if (!work.empty()) {
    runner.say(cat("Each node keeps what was replaced in ", all->back()->backup_folder(), "."));
    work.advise_on_reloads();
    services::refresh_observers(*all);
  }
  return runner.finish();
}

Result<int> run_sync(cli::Call& call) {
  if (!machines::Site::current().is_root())
    return {Errc::kPermission, "only root may read and replace files on other nodes; use sudo"};
  if (!call.wants_text() && !call.has(change::kYes) && !call.has(kOnlyShow)) {
    return {Errc::kUsage, "cannot ask without text output; use --yes"};
  }
  machines::Runner runner(call);
  const auto code = synchronize(call, runner);
  return code ? code : runner.explain(code.error());
}

}  // namespace

cli::Command command() {
  return {
      .name = "sync",
      .summary = "copy files to all nodes, and let 'systole check' watch them",
      .usage = "[SERVICE | PATH...]",
      .max_arguments = cli::kAnyNumber,
      .options = {change::kYes, kOnlyShow, kDelete, kForget, change::kForce, machines::kSshUser},
      .help = kSyncHelp,
      .run = run_sync};
}

}  // namespace systole::crmd::sync_command
