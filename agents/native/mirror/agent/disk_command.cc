#include "agents/native/mirror/agent/disk_command.h"

#include <cstdio>

#include "agents/native/common/outcome.h"
#include "agents/native/mirror/agent/own_disk.h"
#include "agents/native/mirror/agent/package_upgrade.h"
#include "agents/native/mirror/control/drbdadm.h"
#include "agents/native/mirror/control/resource_text.h"
#include "agents/native/mirror/control/settings.h"
#include "agents/native/mirror/disk/discards.h"
#include "agents/native/mirror/disk/memory.h"
#include "lib/process/file.h"

namespace systole::mirror {
namespace {

constexpr std::chrono::seconds kDiskToolTimeout{90};

int exit_status_of(const base::Result<void>& done) {
  if (done) return 0;
  std::fprintf(stderr, "%s\n", done.error().message.c_str());
  const bool is_unknown = done.error().code == base::Errc::kUsage;
  return static_cast<int>(is_unknown ? native::Exit::kArgs : native::Exit::kGeneric);
}

base::Result<void> visit_resource(const std::string& verb, const std::string& mirror) {
  const std::string text = process::read_file(resource_path(mirror)).value_or("");
  if (text.find(kResourceHeading) == std::string::npos) return {};
  // Our agent finds and seals its disk at each start and stop.
  if (verb != "learn-all" && text.find(kProgramPath) != std::string::npos) return {};
  auto disk = OwnDisk::open(mirror);
  if (!disk) return disk.error();
  if (!disk->is_on_this_node()) return {};
  if (verb == "find-all") return disk->find();
  if (verb == "check-old") return disk->check();
  if (verb == "seal-all") return disk->seal();
  if (disk->is_known()) return {};
  const base::Result<void> found = disk->find();
  return found ? disk->seal() : found;
}

base::Result<void> attach_disk(const std::string& mirror) {
  if (auto found = prepare_disk(mirror); !found) return found;
  const auto attached = run_drbdadm(mirror, {"attach", mirror}, kDiskToolTimeout);
  return attached ? base::Result<void>() : attached.error();
}

/// `drbdadm invalidate` keeps the generation ids, and DRBD refuses a peer as unrelated if three
/// resyncs lie between them. The ids of a new disk fit every peer. DRBD must be disconnected.
base::Result<void> invalidate_copy(const std::string& mirror) {
  constexpr const char* kJustCreated = "0000000000000004:0:0:0:0:0:0:0:0:0";
  base::Result<std::string> done = run_drbdadm(mirror, {"detach", mirror}, kDiskToolTimeout);
  if (done) done = run_drbdadm(mirror, {"apply-al", mirror}, kDiskToolTimeout);
  if (done) {
    done = run_drbdadm(mirror, {"--", "--force", kJustCreated, "set-gi", mirror + "/0"},
                       kDiskToolTimeout);
  }
  return done ? attach_disk(mirror) : done.error();
}

/// There are four words, of which the last ones may be empty.
base::Result<void> run_for_mirror(const std::vector<std::string>& words) {
  const std::string& verb = words[0];
  const std::string& mirror = words[1];
  if (!is_mirror_name(mirror)) return {base::Errc::kUsage, "the name of the mirror is invalid"};
  if (verb == "find") return prepare_disk(mirror);
  if (verb == "check-old") return visit_resource(verb, mirror);
  if (verb == "attach") return attach_disk(mirror);
  if (verb == "invalidate") return invalidate_copy(mirror);
  auto disk = OwnDisk::open(mirror);
  if (!disk) return disk.error();
  if (verb == "reserve") {
    const base::Result<void> done = disk->reserve(words[2]);
    return done ? test_discards(mirror, words[2]) : done;
  }
  if (verb == "claim") return disk->claim(words[2]);
  if (verb == "check") {
    const base::Result<void> done = disk->check();
    // The path comes from a node attribute, which root is not alone in setting.
    return done && is_disk_path(words[3]) ? disk->write_name(words[2], words[3]) : done;
  }
  if (verb != "show") return {base::Errc::kUsage, "unknown request: " + verb};
  std::puts(to_text(disk->show(words[2])).c_str());
  return {};
}

}  // namespace

base::Result<void> prepare_disk(const std::string& mirror) {
  auto disk = OwnDisk::open(mirror);
  if (auto found = disk ? disk->find() : disk.error(); !found) return found;
  // If the disk has grown while DRBD was down, this moves the metadata to its new end.
  if (!disk->is_attached())
    static_cast<void>(run_drbdadm(mirror, {"check-resize", mirror}, kDiskToolTimeout));
  return {};
}

int run_disk_command(std::vector<std::string> words) {
  words.resize(4);
  const std::string& verb = words[0];
  if (verb != "learn-all" && verb != "find-all" && verb != "seal-all")
    return exit_status_of(run_for_mirror(words));
  int status = verb == "learn-all" ? exit_status_of(adopt_mirrors()) : 0;
  for (const std::string& mirror : list_resources())
    status = std::max(status, exit_status_of(visit_resource(verb, mirror)));
  return status;
}

}  // namespace systole::mirror
