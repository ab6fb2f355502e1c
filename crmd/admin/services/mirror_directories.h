#pragma once

#include <string>
#include <vector>

#include "crmd/admin/mirrors/request.h"
#include "crmd/admin/services/kind.h"

/// The members that mount the directories of a mirror; see
/// crmd/admin/mirrors/further_directories.h.
namespace systole::crmd::services {

inline constexpr Word kMirror{
    {"mirror", 0, "DISK,DIRECTORY[,TYPE]",
     "Mirror a blank disk between two nodes,\nand move the directory to it"}};

/// The first mount of the service, if it is on DRBD; otherwise null.
const Member* mirrored_mount(const Service& service);

bool is_cover(const Member& member);

/// The directories of the service's mirror, beginning with the first. Empty if it has none.
std::vector<std::string> mirrored_directories(const Service& service);

Wishes mount_wishes(const mirrors::MirrorRequest& request);

/// Plans the copies for the directories that a mirror in use does not have yet. Errors: kUsage if
/// the request lacks one that it has.
base::Result<void> plan_added_directories(const Completion& completion,
                                          const mirrors::MirrorRequest& request);

/// kUsage if the mount of one of `directories` would take the place of an existing member.
base::Result<void> require_new_mounts(const Service& service,
                                      const std::vector<std::string>& directories);

}  // namespace systole::crmd::services
