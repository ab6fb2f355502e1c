#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "crmd/change/application.h"
#include "crmd/machines/running_cluster.h"
#include "crmd/machines/watched_paths.h"
#include "crmd/services/cluster_files.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/process/child.h"

#include <set>
#include "crmd/machines/corosync_key.h"
#include "crmd/machines/site.h"
#include "crmd/machines/witness_files.h"
#include "crmd/services/needed_files.h"
#include "lib/process/find_program.h"
#include "lib/text/masking.h"

namespace systole::crmd::sync_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using machines::FileInfo;
using machines::lies_in;
using machines::Machine;
using Kind = FileInfo::Kind;

constexpr cli::CommandOption kForget{"forget", 0, "",
                                     "Stop watching these paths, and copy nothing"};
constexpr cli::CommandOption kDelete{"delete", 0, "",
                                     "Also remove the files that only other nodes have"};
constexpr auto kOnlyShow = change::kDryRun.with_help("Only show the differences");

constexpr std::string_view kSyncHelp =
    "Copies files and folders from this node to all others, with their owner and mode. It shows\n"
    "the differences first, and asks. Each node keeps the replaced versions below\n"
    "/var/lib/systole/replaced, and also what --delete removes. 'systole check' compares these\n"
    "paths from then on. Without a path, the command copies those again. It needs root or sudo.\n"
    "\n"
    "Example:\n"
    "  Give the standby the same web server configuration:\n"
    "    systole sync /etc/nginx\n"
    "\n"
    "Exit status: 0 copied or nothing to copy, 2 --dry-run has found differences. Failures of\n"
    "the command have codes from 64 up.";

constexpr std::size_t kMostDiffLines = 60;
/// These belong to one machine, so a copy would damage the others.
constexpr std::string_view kOwnPaths =
    "/dev /proc /sys /run /boot /etc/hostname /etc/machine-id /etc/fstab /etc/network /etc/ssh "
    "/var/lib/pacemaker /var/lib/corosync /var/lib/systole";

struct Copy {
  Machine* node;
  FileInfo file;
};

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

Result<void> check_shareable(const std::string& path) {
  for (const std::string_view own : base::split(kOwnPaths, " ")) {
    if (!lies_in(path, own) && !lies_in(own, path)) continue;
    return {Errc::kUnsafe,
            cat(own, " differs between machines; to copy ", path, " anyway, add --force")};
  }
  return {};
}

/// Whether every user may read the file, so that its content may be shown.
bool is_public(const std::string& path) {
  for (std::filesystem::path each = path; each.has_relative_path(); each = each.parent_path()) {
    struct stat status {};
    if (::stat(each.c_str(), &status) != 0) return false;
    if ((status.st_mode & (each == path ? S_IROTH : S_IXOTH)) == 0) return false;
  }
  return true;
}

/// One run of the command.
class Synchronization {
 public:
  Synchronization(cli::Call& call, machines::Runner& runner, Machine& own)
      : call_(call), runner_(runner), own_(own) {}

  /// Shows how the node differs, and notes what has to be copied.
  Result<void> compare(Machine& node, const std::string& path, const std::vector<FileInfo>& own) {
    const auto parents = compare_folder(node, std::filesystem::path(path).parent_path());
    auto theirs = parents ? node.list(path, machines::Depth::kTree) : parents.error();
    if (!theirs) return theirs.error();
    for (const FileInfo& file : own) {
      if (file.kind == Kind::kOther || machines::is_witness_path(file.path)) continue;
      const auto other = std::ranges::find(*theirs, file.path, &FileInfo::path);
      const bool exists = other != theirs->end();
      const std::string difference = exists ? machines::difference_of(file, *other) : "";
      if (exists && difference.empty()) continue;
      runner_.say(exists ? cat(node.name(), ": ", file.path, " differs in ", difference, ".")
                         : cat(node.name(), ": ", file.path, " is missing."));
      copies_.push_back({&node, file});
      if (exists && file.kind == Kind::kFile && other->kind == Kind::kFile &&
          file.digest != other->digest && (other->mode & S_IROTH) != 0 && is_public(file.path)) {
        show_changed_lines(node, file.path);
      }
    }
    for (const FileInfo& other : *theirs) {
      if (std::ranges::count(own, other.path, &FileInfo::path) > 0) continue;
      if (machines::is_witness_path(other.path)) continue;
      const bool deletes = call_.has(kDelete);
      runner_.say(cat(node.name(), ": ", other.path, " exists only there, and ",
                      deletes ? "will be removed." : "stays; see --delete."));
      const auto contains = [&](const Copy& each) {
        return each.node == &node && lies_in(other.path, each.file.path);
      };
      if (deletes && std::ranges::none_of(removals_, contains)) removals_.push_back({&node, other});
    }
    return {};
  }

  bool has_copies() const { return !copies_.empty() || !removals_.empty(); }

  /// Whether a file at or below `path` is copied or removed.
  bool changes(const std::string& path) const {
    const auto is_inside = [&](const Copy& each) { return lies_in(each.file.path, path); };
    return std::ranges::any_of(copies_, is_inside) || std::ranges::any_of(removals_, is_inside);
  }

  machines::Steps steps() const {
    machines::Steps all;
    all.reserve(removals_.size() + copies_.size());
    for (const Copy& each : removals_) {
      all.push_back(
          {.description = cat("Removing ", each.file.path, " on ", each.node->name(), "."),
           .run = [&each] { return each.node->move_aside(each.file.path); }});
    }
    for (const Copy& each : copies_)
      all.push_back({.plan = [this, &each] { return plan_copy(each); }});
    return all;
  }

 private:
  Result<machines::Steps> plan_copy(const Copy& copy) const {
    // A step that can be taken back keeps both versions of its file in memory.
    constexpr std::size_t kLargestReversible = 64U << 10U;
    const bool is_file = copy.file.kind == Kind::kFile;
    const auto content = is_file ? own_.read(copy.file.path) : std::optional<std::string>("");
    if (!content) return content.error();
    if (!content->has_value())
      return {Errc::kNoSuchFile, cat(copy.file.path, " has just been deleted on this node")};
    const std::string text = content->value_or("");
    const std::string description = cat("Writing ", copy.file.path, " on ", copy.node->name(), ".");
    if (!is_file || text.size() > kLargestReversible) {
      return machines::Steps{{.description = description,
                              .run = [&copy, text] { return copy.node->write(copy.file, text); }}};
    }
    machines::Step step = machines::write_step(description, *copy.node, copy.file, text);
    // The file may differ only in its owner or mode.
    step.is_done = nullptr;
    return machines::Steps{step};
  }

  /// A file may be protected only by a folder above it, so the node must have that folder too.
  Result<void> compare_folder(Machine& node, const std::filesystem::path& path) {
    const auto is_noted = [&](const Copy& each) {
      return each.node == &node && each.file.path == path.native();
    };
    if (!path.has_relative_path() || std::ranges::any_of(copies_, is_noted)) return {};
    const auto above = compare_folder(node, path.parent_path());
    const auto own = above ? own_.list(path, machines::Depth::kItself) : above.error();
    const auto theirs = own ? node.list(path, machines::Depth::kItself) : own.error();
    if (!theirs) return theirs.error();
    if (own->empty()) return {};
    const FileInfo& folder = own->front();
    const bool is_more_open = !theirs->empty() && theirs->front().kind == Kind::kFolder &&
                              (theirs->front().mode & ~folder.mode & (S_IXGRP | S_IXOTH)) != 0;
    if (!theirs->empty() && !is_more_open) return {};
    runner_.say(cat(node.name(), ": ", folder.path,
                    is_more_open ? " differs in " + machines::difference_of(folder, theirs->front())
                                 : " is missing",
                    "."));
    copies_.push_back({&node, folder});
    return {};
  }

  void show_changed_lines(Machine& node, const std::string& path) {
    const auto theirs = node.read(path);
    if (!theirs || !call_.wants_text()) return;
    const auto outcome =
        process::run({.argv = {process::find_program("diff"), "--unified=1", "--label",
                               cat(node.name(), ":", path), "--label", path, "-", path},
                      .input = theirs->value_or("")},
                     {.timeout = std::chrono::seconds(20)});
    if (!outcome) return;
    const std::vector<std::string_view> lines = base::split(outcome->out.head, "\n");
    for (std::size_t i = 0; i < std::min(lines.size(), kMostDiffLines); ++i) {
      std::string line = text::mask_text(lines[i]);
      std::ranges::replace(line, '\t', ' ');
      call_.print(cat("    ", base::printable(line), "\n"));
    }
    if (lines.size() > kMostDiffLines) call_.print("    ...\n");
  }

  cli::Call& call_;
  machines::Runner& runner_;
  Machine& own_;
  std::vector<Copy> copies_;
  std::vector<Copy> removals_;
};

Result<machines::WatchedPaths> named_paths(const cli::Call& call) {
  machines::WatchedPaths paths;
  for (const std::string& word : call.arguments()) {
    const auto real = real_paths(word);
    if (!real) return real.error();
    paths.insert(real->begin(), real->end());
  }
  if (call.has(change::kForce) || call.has(kForget)) return paths;
  for (const std::string& path : paths) {
    if (auto shareable = check_shareable(path); !shareable) return shareable.error();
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

Result<void> compare_all(Synchronization& work, const std::vector<Machine*>& all,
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
      if (auto done = node == all.back() ? Result<void>() : work.compare(*node, path, *own); !done)
        return done;
    }
  }
  return {};
}

/// Corosync must load its key if that is copied now, or was copied by a run that then failed.
Result<machines::Steps> plan_copies(const Synchronization& work, const std::vector<Machine*>& all,
                                    const machines::WatchedPaths& compared,
                                    const std::string& key) {
  const bool covers_key =
      std::ranges::any_of(compared, [&](const std::string& path) { return lies_in(key, path); });
  if (!covers_key) return work.steps();
  const auto must_load = work.changes(key) ? true : machines::has_unloaded_key(*all.back());
  if (!must_load) return must_load.error();
  return *must_load ? machines::key_rollout(all, work.steps()) : work.steps();
}

/// The files have been copied, so a failure here only costs the advice.
void advise_on_reloads(const Synchronization& work, Machine& own, machines::Runner& runner) {
  if (work.changes(machines::kConfPath))
    runner.say("To put corosync.conf into effect, run: corosync-cfgtool -R");
  const auto cib = machines::read_own_cib(own);
  const xml::Element configuration =
      cib ? cib->root().first_child("configuration") : xml::Element();
  if (!configuration) return;
  std::set<std::string> commands;
  for (const services::NeededFile& file : services::needed_files(own, configuration).value_or({})) {
    if (file.reload.empty() || !work.changes(file.path) || !commands.insert(file.reload).second)
      continue;
    const bool is_cluster_wide = file.reload.starts_with("systole ");
    runner.say(cat("To put ", file.path, " into effect, run",
                   is_cluster_wide ? "" : " on each node that uses it", ": ", file.reload));
  }
}

Result<int> synchronize(cli::Call& call, machines::Runner& runner) {
  auto paths = named_paths(call);
  auto cluster = paths ? machines::RunningCluster::open(call) : paths.error();
  const auto all = cluster ? cluster->sessions() : cluster.error();
  auto watched = all ? machines::read_watched_paths(*all->back()) : all.error();
  if (!watched) return watched.error();
  if (paths->empty() && (call.has(kForget) || watched->empty()))
    return {Errc::kUsage, "name a path"};
  Synchronization work(call, runner, *all->back());
  machines::WatchedPaths compared;
  if (call.has(kForget)) {
    std::erase_if(*watched, [&](const std::string& path) { return paths->contains(path); });
  } else {
    compared = paths->empty() ? *watched : *paths;
    if (auto done = compare_all(work, *all, compared); !done) return done.error();
    watched->merge(*paths);
    if (!work.has_copies()) runner.say("There is nothing to copy.");
  }
  if (call.has(kOnlyShow)) return runner.finish() + (work.has_copies() ? 2 : 0);
  if (work.has_copies() && !call.has(change::kYes)) {
    if (auto answer = change::confirm(call.has(kDelete) ? "Copy and remove these files?"
                                                        : "Copy these files?");
        !answer)
      return answer.error();
  }
  auto steps = plan_copies(work, *all, compared, machines::key_path(cluster->conf()));
  if (!steps) return steps.error();
  for (Machine* node : *all) steps->push_back(machines::write_watched_paths(*node, *watched));
  if (auto done = runner.run(*steps); !done) return done.error();
  if (work.has_copies()) {
    runner.say(cat("Each node keeps what was replaced in ", all->back()->backup_folder(), "."));
    advise_on_reloads(work, *all->back(), runner);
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
      .usage = "[PATH...]",
      .max_arguments = cli::kAnyNumber,
      .options = {change::kYes, kOnlyShow, kDelete, kForget, change::kForce, machines::kSshUser},
      .help = kSyncHelp,
      .run = run_sync};
}

}  // namespace systole::crmd::sync_command
