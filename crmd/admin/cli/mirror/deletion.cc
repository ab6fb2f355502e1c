// systole mirror delete. A node's resource file goes last, so that the same command can finish the
// work after an interruption.

#include "agents/native/mirror/control/resource_syntax.h"
#include "agents/native/mirror/control/settings.h"
#include "crmd/admin/cli/mirror/actions.h"
#include "crmd/admin/machines/mount_points.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/mirrors/contents.h"
#include "crmd/admin/mirrors/drbd.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "crmd/admin/mirrors/setup.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirror_command {
namespace {

/// What one node has of the mirror.
struct Remains {
  machines::Machine* node = nullptr;
  std::string device{};
  bool is_end = false;  ///< a third node has only copies of the files
  /// Only a disk that the node's agent recognizes as its copy.
  std::optional<mirrors::Disk> disk{};
};

base::Result<void> require_not_configured(xml::Element configuration, const std::string& name) {
  const auto mirror = mirrors::find_mirror(configuration, name);
  if (!mirror) return {};
  return {base::Errc::kBusy,
          base::cat("the cluster uses the mirror ", name, " in ", mirror->clone(),
                    "; first remove its service with systole service remove")};
}

base::Result<void> require_unpromoted(machines::Machine& node, const std::string& name) {
  const auto state = mirrors::read_drbd_state(node, name);
  if (!state) return state.error();
  if (state->role != "Primary") return {};
  return {base::Errc::kBusy, base::cat("the mirror ", name, " is in use on ", node.name(),
                                       "; unmount it there, and run: drbdadm down ", name)};
}

base::Result<Remains> survey_remains(machines::Machine& node, const std::string& name,
                                     const std::string& text) {
  if (text.find(mirror::kResourceHeading) == std::string::npos ||
      !mirror::find_resource(text, name)) {
    return {base::Errc::kUnsupported, base::cat(mirrors::resource_path(name), " on ", node.name(),
                                                " is not from systole service add")};
  }
  Remains remains{&node, mirrors::device_in(text), !mirrors::disk_in(text, node.name()).empty()};
  if (!remains.is_end) return remains;
  if (auto idle = require_unpromoted(node, name); !idle) return idle.error();
  const auto disk = mirrors::inspect_own_disk(node, name, text);
  if (!disk && disk.error().code != base::Errc::kNoSuchFile) return disk.error();
  if (!disk || !disk->facts.is_proven) return remains;
  if (!disk->obstacle.empty())
    return {base::Errc::kBusy, base::cat(disk->title, " ", disk->obstacle)};
  remains.disk = *disk;
  return remains;
}

std::string describe_copy(const Remains& remains, const mirrors::Disk& disk) {
  constexpr std::size_t kMostEntries = 12;
  const std::string start =
      base::cat(disk.title, " (", mirrors::size_text(disk.size), ") becomes blank. ");
  if (disk.facts.is_half_copied) return start + "It has an incomplete copy.";
  auto contents = mirrors::read_contents(*remains.node, remains.device, disk);
  if (!contents)
    return base::cat(start, "Its files cannot be listed: ", contents.error().message, ".");
  std::vector<std::string>& entries = contents->entries;
  if (const std::size_t count = entries.size(); count > kMostEntries) {
    entries.resize(kMostEntries);
    entries.push_back(base::cat("and ", count - kMostEntries, " more"));
  }
  // Until the service opens a file, ext4 has the place where `service add` has filled it.
  const std::string& last = disk.facts.last_directory;
  const std::string place = last.starts_with("/run/") ? "" : last;
  return base::cat(start, "It has ", mirrors::size_text(contents->used_bytes),
                   place.empty() ? "" : " from " + place,
                   entries.empty() ? ", and no files" : ": " + base::join(entries, ", "), ".");
}

base::Result<void> free_disk(machines::Machine& node, const std::string& name,
                             const mirrors::Disk& shown) {
  // The question may have been open for hours, so the disk is looked at again.
  const auto disk = mirrors::inspect_disk(node, name, shown.path);
  const auto is_own = disk ? mirrors::require_blank_or_own(*disk, shown.facts.file_system)
                           : base::Result<void>(disk.error());
  return is_own ? node.execute({{"wipefs", "--all", "--", shown.path}}) : is_own;
}

base::Result<std::vector<std::string>> files_of_mirror(machines::Machine& node,
                                                       const std::string& name) {
  const std::string record = mirror::disk_record_path(name);
  const auto listed = node.list(record.substr(0, record.rfind('/')), machines::Depth::kTree);
  if (!listed) return listed.error();
  std::vector<std::string> files;
  for (const machines::FileInfo& file : *listed) {
    // With a further dot, it belongs to a mirror whose name begins like this one's record.
    if (file.path.starts_with(record) && file.path.find('.', record.size()) == std::string::npos)
      files.push_back(file.path);
  }
  for (const char* ending : {"conf", "disk", "has-run-1"})
    files.push_back(mirror::run_path(name, ending));
  files.insert(files.end(), {base::cat(mirror::kRecordFolder, "/", name), mirrors::note_path(name),
                             mirror::uuid_path(name), mirrors::resource_path(name)});
  return files;
}

base::Result<void> delete_remains(const Remains& remains, const std::string& name) {
  machines::Machine& node = *remains.node;
  base::Result<void> done;
  if (const std::optional<mirrors::Disk>& disk = remains.disk) done = free_disk(node, name, *disk);
  if (done && remains.is_end) done = machines::release_mount_points(node, {remains.device});
  if (done) done = mirrors::remove_tunnel(node, name);
  const auto files = done ? files_of_mirror(node, name) : done.error();
  if (!files) return files.error();
  machines::Job removal{{"rm", "-f", "--"}};
  removal.argv.insert(removal.argv.end(), files->begin(), files->end());
  done = node.execute(removal);
  return done ? node.execute({{"sync", "--", std::string(mirror::kResourceFolder)}}) : done;
}

/// It fails before any disk is touched if the mirror has come into use meanwhile.
base::Result<void> take_down(const Invocation& invocation, const std::vector<Remains>& all) {
  const std::string& name = invocation.name;
  const auto cib = invocation.application.source().read_cib();
  base::Result<void> done =
      cib ? require_not_configured(cib->document.root().first_child("configuration"), name)
          : cib.error();
  for (const Remains& each : all) {
    if (!done || !each.is_end) continue;
    done = require_unpromoted(*each.node, name);
    if (done && !mirrors::read_drbd_state(*each.node, name).value_or({}).role.empty())
      done = mirrors::drbdadm(*each.node, name, {"down"});
  }
  return done;
}

base::Result<std::vector<Remains>> survey_all_remains(const Invocation& invocation,
                                                      change::Plan& plan) {
  std::vector<Remains> all;
  for (const corosync_conf::Node& member : invocation.cluster.settings().nodes) {
    const auto node = invocation.cluster.session(member.name);
    const auto file = node ? (*node)->read(mirrors::resource_path(invocation.name)) : node.error();
    if (!file) {
      plan.objections.push_back(base::cat(member.name, " would keep what it has of the mirror (",
                                          file.error().message, ")"));
    } else if (file->has_value()) {
      auto remains = survey_remains(**node, invocation.name, file->value_or(""));
      if (!remains) return remains.error();
      all.push_back(*std::move(remains));
    }
  }
  return all;
}

}  // namespace

base::Result<int> delete_mirror(const Invocation& invocation) {
  const std::string& name = invocation.name;
  const base::Result<void> unused = require_not_configured(invocation.configuration, name);
  auto plan = unused ? invocation.application.plan({}) : unused.error();
  const auto all = plan ? survey_all_remains(invocation, *plan) : plan.error();
  if (!all) return all.error();
  if (all->empty()) {
    plan->warnings.push_back(base::cat("There is no mirror ", name, "."));
    return invocation.application.complete(*std::move(plan));
  }
  machines::Steps& steps = plan->steps[change::Phase::kPreparation];
  steps.push_back(machines::passive_step([&] { return take_down(invocation, *all); }));
  for (const Remains& each : *all) {
    const std::string& node = each.node->name();
    if (const std::optional<mirrors::Disk>& disk = each.disk) {
      plan->warnings.push_back(describe_copy(each, *disk));
      // A loss of data needs the same consent as an interruption.
      plan->interrupts_otherwise = true;
    } else if (each.is_end) {
      plan->warnings.push_back(base::cat(node, " finds no copy of ", name, ", so its disks stay."));
    }
    steps.push_back({.description = base::cat("Deleting the mirror on ", node, "."),
                     .run = [&each, &name] { return delete_remains(each, name); }});
  }
  plan->warnings.push_back(base::cat("The mirror ", name, " and its data are deleted for good."));
  plan->has_work = true;
  return invocation.application.complete(*std::move(plan), &invocation.runner);
}

}  // namespace systole::crmd::mirror_command
