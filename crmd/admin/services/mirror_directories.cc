#include "crmd/admin/services/mirror_directories.h"

#include <algorithm>

#include "crmd/admin/mirrors/further_directories.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

base::Result<void> plan_additions(const Completion& completion,
                                  const mirrors::MirrorRequest& request,
                                  const std::vector<std::string>& added) {
  if (!completion.nodes.is_local())
    return {base::Errc::kUsage, "--mirror works only on a node, and not with --stateless"};
  const auto is_new = require_new_mounts(completion.after, added);
  const auto cluster = is_new ? completion.nodes.cluster() : is_new.error();
  const std::string device = mirrored_mount(completion.before)->parameter("device");
  const auto additions =
      cluster ? mirrors::survey_additions(**cluster, request, device, added) : cluster.error();
  if (!additions) return additions.error();
  Work& work = completion.work;
  for (const mirrors::DirectoryAddition& each : *additions) {
    work.objections.insert_range(each.objections);
    std::ranges::copy(mirrors::announce_addition(each), std::back_inserter(work.announcements));
    machines::append(work.steps[Phase::kDataMove], mirrors::copying_steps(each));
    machines::append(work.steps[Phase::kAfterCommit], mirrors::clearing_steps(each));
  }
  if (const Member* user = completion.before.first_after_mounts()) work.paused.insert(user->id);
  return {};
}

}  // namespace

const Member* mirrored_mount(const Service& service) {
  const Member* mount = service.first(model::AgentRole::kMount);
  return mount != nullptr && mount->parameter("device").starts_with("/dev/drbd") ? mount : nullptr;
}

bool is_cover(const Member& member) {
  return member.traits().is_mount_agent() && member.parameter("device") == mirrors::kCoverDevice;
}

std::vector<std::string> mirrored_directories(const Service& service) {
  const Member* first = mirrored_mount(service);
  if (first == nullptr || service.first(model::AgentRole::kMirror) == nullptr) return {};
  std::vector<std::string> directories = {first->identity()};
  for (const Member& each : service.members) {
    if (each.traits().is_mount_agent() && each.identity().starts_with('/') &&
        each.parameter("device") == mirrors::folder_for(first->identity(), each.identity()))
      directories.push_back(each.identity());
  }
  return directories;
}

Wishes mount_wishes(const mirrors::MirrorRequest& request) {
  const ocf::AgentName agent = own_agent("filesystem");
  Wishes wishes = {{"mount", agent, Rank::kOfMount, {{"directory", request.directory}}}};
  for (const std::string& directory : request.further) {
    wishes.push_back({"mount-" + directory.substr(directory.rfind('/') + 1),
                      agent,
                      Rank::kOfMount,
                      {{"device", mirrors::folder_for(request.directory, directory)},
                       {"directory", directory},
                       {"fstype", "none"}}});
    wishes.back().defaults = {{"options", "bind"}};
  }
  if (request.further.empty()) return wishes;
  wishes.push_back({"cover",
                    agent,
                    Rank::kOfCover,
                    {{"device", std::string(mirrors::kCoverDevice)},
                     {"directory", mirrors::covered_folder(request.directory)},
                     {"fstype", "tmpfs"}}});
  wishes.back().defaults = {{"options", "size=64k,mode=755"}};
  return wishes;
}

base::Result<void> plan_added_directories(const Completion& completion,
                                          const mirrors::MirrorRequest& request) {
  std::vector<std::string> added = request.directories();
  for (const std::string& present : mirrored_directories(completion.before)) {
    if (std::erase(added, present) > 0) continue;
    return {base::Errc::kUsage,
            base::cat(present, " would be empty, because its data are on the mirror; to take the ",
                      "data out, see --keep-on in systole service remove --help")};
  }
  return added.empty() ? base::Result<void>() : plan_additions(completion, request, added);
}

base::Result<void> require_new_mounts(const Service& service,
                                      const std::vector<std::string>& directories) {
  for (const Member& mount : service.members) {
    if (mount.is_new || !mount.traits().is_mount_agent() ||
        std::ranges::count(directories, mount.identity()) == 0)
      continue;
    return {base::Errc::kUsage,
            base::cat("a mirror cannot take the place of ", mount.id,
                      "; first remove that, and copy its data to the directory")};
  }
  return {};
}

}  // namespace systole::crmd::services
