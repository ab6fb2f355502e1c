#include "crmd/admin/services/file_copies.h"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/machines/witness_files.h"
#include "crmd/admin/services/large_file.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/process/child.h"
#include "lib/process/file.h"
#include "lib/process/find_program.h"
#include "lib/text/masking.h"

namespace systole::crmd::services {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using machines::FileInfo;
using machines::lies_in;
using machines::Machine;
using FileKind = FileInfo::Kind;

constexpr std::size_t kMostDiffLines = 60;
/// These belong to one machine, so a copy would damage the others.
constexpr std::string_view kOwnPaths =
    "/dev /proc /sys /run /boot /etc/hostname /etc/machine-id /etc/fstab /etc/network "
    "/var/lib/pacemaker /var/lib/corosync /var/lib/systole";
constexpr std::string_view kAccountDatabases =
    "/etc/passwd /etc/group /etc/shadow /etc/gshadow /etc/subuid /etc/subgid";
/// Units, and the files from which systemd's generators make units.
constexpr std::string_view kUnitSources =
    "/etc/systemd /lib/systemd /usr/lib/systemd /usr/local/lib/systemd /etc/init.d /etc/rc.d "
    "/etc/containers/systemd /usr/share/containers/systemd /etc/crypttab /etc/fstab";
constexpr std::string_view kReloadUnits = "systemctl daemon-reload";

/// Whether every user may read the file, so that its content may be shown.
bool is_public(Machine& node, const std::string& path) {
  for (std::filesystem::path each = path; each.has_relative_path(); each = each.parent_path()) {
    const auto found = node.list(each, machines::Depth::kItself);
    if (!found || found->empty() || (found->front().mode & (each == path ? S_IROTH : S_IXOTH)) == 0)
      return false;
  }
  return true;
}

bool is_newer(Machine& node, Machine& source, const std::string& path) {
  const auto time_on = [&](Machine& each) {
    return base::parse_integer<std::int64_t>(
        each.run({{"stat", "--printf=%Y", "--", path}}).value_or(""));
  };
  const auto theirs = time_on(node);
  const auto own = time_on(source);
  return own && theirs > own;
}

/// In the form that setcap takes. A node without getcap is taken to have set none.
std::string capabilities_on(Machine& node, const FileInfo& file) {
  if (file.kind != FileKind::kFile || (file.mode & S_IXUSR) == 0) return "";
  const std::string line = node.run({{"getcap", file.path}}).value_or("");
  if (!line.starts_with(file.path)) return "";
  return std::string(base::trim(std::string_view(line).substr(file.path.size())));
}

/// The new file has no capabilities, even if the replaced one had the same.
machines::Steps capability_steps(Machine& source, Machine& node, const FileInfo& file) {
  const std::string capabilities = capabilities_on(source, file);
  if (capabilities.empty()) return {};
  machines::Step step = machines::job_step("", node, {{"setcap", capabilities, file.path}});
  step.take_back = machines::nothing_to_take_back;
  return {step};
}

}  // namespace

Result<void> check_no_accounts(const std::string& path) {
  for (const std::string_view database : base::split(kAccountDatabases, " ")) {
    if (!lies_in(database, path)) continue;
    return {Errc::kUnsafe, cat("a copy of ", database,
                               " would give the other nodes' files to the wrong accounts; systole "
                               "check shows how to repair each account. To copy ",
                               path, " anyway, add --force")};
  }
  return {};
}

Result<void> check_shareable(const std::string& path) {
  for (const std::string_view own : base::split(kOwnPaths, " ")) {
    if (!lies_in(path, own) && !lies_in(own, path)) continue;
    return {Errc::kUnsafe,
            cat(own, " differs between machines; to copy ", path, " anyway, add --force")};
  }
  if (observer::is_host_key(path) || lies_in("/etc/ssh", path)) {
    return {Errc::kUnsafe, cat("the host keys in /etc/ssh differ between machines; to copy ", path,
                               " anyway, add --force")};
  }
  return check_no_accounts(path);
}

Result<void> FileCopies::add_tree(Machine& node, const std::string& path,
                                  const std::vector<FileInfo>& own) {
  const auto parents = add_folder(node, std::filesystem::path(path).parent_path());
  const auto theirs = parents ? node.list(path, machines::Depth::kTree) : parents.error();
  if (!theirs) return theirs.error();
  for (const FileInfo& file : own) {
    if (file.kind == FileKind::kOther || machines::is_witness_path(file.path)) continue;
    const auto other = std::ranges::find(*theirs, file.path, &FileInfo::path);
    if (other == theirs->end()) {
      add_copy(node, file, nullptr);
    } else if (!machines::difference_of(file, *other).empty()) {
      add_copy(node, file, &*other);
    }
  }
  for (const FileInfo& other : *theirs) {
    if (std::ranges::count(own, other.path, &FileInfo::path) == 0 &&
        !machines::is_witness_path(other.path))
      add_extra(node, other);
  }
  return {};
}

Result<void> FileCopies::add_entry(Machine& node, const std::string& path) {
  const auto own = source_.list(path, machines::Depth::kItself);
  const auto theirs = own ? node.list(path, machines::Depth::kItself) : own;
  if (!theirs) return theirs.error();
  const FileInfo* other = theirs->empty() ? nullptr : &theirs->front();
  if (own->empty()) {
    if (other != nullptr) add_extra(node, *other);
    return {};
  }
  const FileInfo& file = own->front();
  if (file.kind == FileKind::kOther) {
    options_.tell(
        cat(node.name(), ": ", path, " differs, but a device, pipe or socket is not copied."));
    return {};
  }
  if (other != nullptr && (other->kind == FileKind::kFolder) != (file.kind == FileKind::kFolder)) {
    if (!options_.removes)
      return {Errc::kExists, cat(path, " is another kind of file on ", node.name(),
                                 "; to replace it, add --delete")};
    removals_.push_back({&node, *other});
  }
  Result<void> parents = add_folder(node, std::filesystem::path(path).parent_path());
  if (parents && !has_copy(node, path)) add_copy(node, file, other);
  return parents;
}

bool FileCopies::has_copy(const Machine& node, const std::string& path) const {
  return std::ranges::any_of(
      copies_, [&](const Copy& each) { return each.node == &node && each.file.path == path; });
}

void FileCopies::add_copy(Machine& node, const FileInfo& file, const FileInfo* other) {
  const std::uint64_t size = large_size(file);
  const bool replaces_file =
      other != nullptr && file.kind == FileKind::kFile && other->kind == FileKind::kFile;
  const bool is_large = size > 0 || (replaces_file && large_size(*other) > 0);
  copies_.push_back(
      {&node, file, other == nullptr ? std::nullopt : std::optional(*other), is_large});
  const std::string subject =
      cat(node.name(), ": ", file.path, size > 0 ? cat(" (", size >> 20U, " MiB)") : "");
  if (other == nullptr) return options_.tell(subject + " is missing.");
  // The list has only the size of a large file, and no capabilities.
  std::string difference = machines::difference_of(file, *other);
  if (difference.empty()) {
    difference = capabilities_on(source_, file) == capabilities_on(node, *other)
                     ? "the content"
                     : "the capabilities";
  }
  options_.tell(cat(subject, " differs in ", difference, "."));
  if (!replaces_file || (file.digest == other->digest && !is_large)) return;
  if (is_newer(node, source_, file.path))
    options_.tell(cat("  The file on ", node.name(), " is newer than that on ", source_.name(),
                      ", which replaces it."));
  if (!is_large && options_.show_line && (other->mode & S_IROTH) != 0 &&
      is_public(source_, file.path))
    show_changed_lines(node, file.path);
}

void FileCopies::add_extra(Machine& node, const FileInfo& other) {
  const bool deletes = options_.removes;
  options_.tell(cat(node.name(), ": ", other.path, " exists only there, and ",
                    deletes ? "will be removed." : "stays; see --delete."));
  const auto contains = [&](const Copy& each) {
    return each.node == &node && lies_in(other.path, each.file.path);
  };
  if (deletes && std::ranges::none_of(removals_, contains)) removals_.push_back({&node, other});
}

/// A file may be protected only by a folder above it, so the node must have that folder too.
Result<void> FileCopies::add_folder(Machine& node, const std::filesystem::path& path) {
  if (!path.has_relative_path() || has_copy(node, path)) return {};
  const auto above = add_folder(node, path.parent_path());
  const auto own = above ? source_.list(path, machines::Depth::kItself) : above.error();
  const auto theirs = own ? node.list(path, machines::Depth::kItself) : own.error();
  if (!theirs) return theirs.error();
  if (own->empty()) return {};
  const FileInfo& folder = own->front();
  const bool is_more_open = !theirs->empty() && theirs->front().kind == FileKind::kFolder &&
                            (theirs->front().mode & ~folder.mode & (S_IXGRP | S_IXOTH)) != 0;
  if (!theirs->empty() && !is_more_open) return {};
  options_.tell(cat(node.name(), ": ", folder.path,
                    is_more_open ? " differs in " + machines::difference_of(folder, theirs->front())
                                 : " is missing",
                    "."));
  copies_.push_back(
      {&node, folder, theirs->empty() ? std::nullopt : std::optional(theirs->front())});
  return {};
}

void FileCopies::show_changed_lines(Machine& node, const std::string& path) {
  const auto own = source_.read(path);
  const auto theirs = node.read(path);
  const process::UniqueFd copy(::memfd_create("source", MFD_CLOEXEC));
  if (!own || !theirs || !process::write_all(copy.get(), own->value_or(""))) return;
  const auto outcome =
      process::run({.argv = {process::find_program("diff"), "--unified=1", "--label",
                             cat(node.name(), ":", path), "--label", path, "-",
                             cat("/proc/", ::getpid(), "/fd/", copy.get())},
                    .input = theirs->value_or("")},
                   {.timeout = std::chrono::seconds(20)});
  if (!outcome) return;
  const std::vector<std::string_view> lines = base::split(outcome->out.head, "\n");
  for (std::size_t i = 0; i < std::min(lines.size(), kMostDiffLines); ++i) {
    std::string line = text::mask_text(lines[i]);
    std::ranges::replace(line, '\t', ' ');
    options_.show_line(cat("    ", base::printable(line), "\n"));
  }
  if (lines.size() > kMostDiffLines) options_.show_line("    ...\n");
}

bool FileCopies::changes(const std::string& path) const {
  const auto is_inside = [&](const Copy& each) { return lies_in(each.file.path, path); };
  return std::ranges::any_of(copies_, is_inside) || std::ranges::any_of(removals_, is_inside);
}

Result<machines::Step> FileCopies::plan_write(const Copy& copy) const {
  if (copy.is_large) {
    return machines::Step{
        .description = cat("Writing ", copy.file.path, " on ", copy.node->name(), " in pieces."),
        .run = [this, &copy] { return copy_in_pieces(source_, *copy.node, copy.file); }};
  }
  // A step that restores a file keeps both versions in memory.
  constexpr std::size_t kLargestRestored = 256U << 10U;
  const bool is_file = copy.file.kind == FileKind::kFile;
  auto content = is_file ? source_.read(copy.file.path) : std::optional<std::string>("");
  if (!content) return content.error();
  if (!content->has_value())
    return {Errc::kNoSuchFile, cat(copy.file.path, " has just been deleted on ", source_.name())};
  const auto text = std::make_shared<std::string>(content->value_or(""));
  const std::string description = cat("Writing ", copy.file.path, " on ", copy.node->name(), ".");
  if (!is_file || !copy.replaced || text->size() > kLargestRestored) {
    return machines::Step{.description = description, .run = [&copy, text] {
                            return copy.node->write(copy.file, std::exchange(*text, ""));
                          }};
  }
  machines::Step step = machines::write_step(description, *copy.node, copy.file, *text);
  // The file may differ only in its owner or mode.
  step.is_done = nullptr;
  return step;
}

Result<machines::Steps> FileCopies::plan_copy(const Copy& copy) const {
  auto step = plan_write(copy);
  if (!step) return step.error();
  if (!options_.describes_steps) step->description.clear();
  if (!copy.replaced) {
    step->take_back = [&copy] { return copy.node->execute({{"rm", "-df", "--", copy.file.path}}); };
  } else if (copy.replaced->kind == copy.file.kind && copy.file.kind != FileKind::kFile) {
    step->take_back = [&copy, old = *copy.replaced] { return copy.node->write(old, ""); };
  }
  return machines::Steps{*std::move(step)};
}

std::vector<Machine*> FileCopies::nodes_with_changed_units() const {
  std::vector<std::string> definitions;
  for (const NeededFile& file : needed_) {
    if (file.reload == kReloadUnits) definitions.push_back(file.path);
  }
  std::set<Machine*> nodes;
  for (const auto* list : {&copies_, &removals_}) {
    for (const Copy& each : *list) {
      if (observer::lies_in_any(each.file.path, kUnitSources) ||
          observer::lies_in_any(each.file.path, definitions))
        nodes.insert(each.node);
    }
  }
  std::vector<Machine*> sorted(nodes.begin(), nodes.end());
  std::ranges::sort(sorted, {}, &Machine::name);
  return sorted;
}

machines::Steps FileCopies::steps() {
  if (empty()) return {};
  // A cluster that has never started has no CIB.
  if (const auto cib = machines::read_own_cib(source_);
      cib && cib->root().first_child("configuration"))
    needed_ = needed_files(source_, cib->root().first_child("configuration")).value_or({});
  const std::vector<Machine*> reloading = nodes_with_changed_units();
  const machines::Job reload{{"systemctl", "daemon-reload"}};
  machines::Steps all = {
      machines::closing_take_back([=] { return machines::run_on_all(reloading, reload); })};
  for (const Copy& each : removals_) {
    all.push_back({.description = cat("Removing ", each.file.path, " on ", each.node->name(), "."),
                   .run = [&each] { return each.node->move_aside(each.file.path); }});
  }
  for (const Copy& each : copies_) {
    all.push_back({.plan = [this, &each] { return plan_copy(each); }});
    machines::append(all, capability_steps(source_, *each.node, each.file));
  }
  for (Machine* node : reloading) {
    all.push_back(
        machines::job_step(cat("Reloading the units on ", node->name(), "."), *node, reload));
    all.back().take_back = machines::nothing_to_take_back;
  }
  return all;
}

void FileCopies::advise_on_reloads() const {
  if (changes(machines::kConfPath))
    options_.tell("To put corosync.conf into effect, run: corosync-cfgtool -R");
  std::set<std::string> commands;
  for (const NeededFile& file : needed_) {
    if (file.reload.empty() || !changes(file.path) || !commands.insert(file.reload).second)
      continue;
    std::string place = file.reload.starts_with("systole ") ? "" : " on each node that uses it";
    if (file.reload == kReloadUnits) place = " on " + source_.name();
    options_.tell(cat("To put ", file.path, " into effect, run", place, ": ", file.reload));
  }
}

}  // namespace systole::crmd::services
