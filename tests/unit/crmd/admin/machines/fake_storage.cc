// The disks of the fake machines: one for a mirror on node1 and on node2, and a shared one for sbd.

#include <gtest/gtest.h>
#include <algorithm>
#include "agents/native/mirror/control/disk_facts.h"
#include "agents/native/mirror/control/tunnel_file.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/strings.h"
#include "tests/unit/crmd/admin/machines/fake_world.h"

namespace systole::crmd::fake {
namespace {

using base::cat;
using machines::JobResult;

std::uint64_t mebibytes(const Host& host, const std::string& key) {
  return base::parse_integer<std::uint64_t>(host.recall(key)).value_or(0);
}

Host& peer_of(const Process& process) {
  Host& first = process.world.hosts.at("node1");
  return &process.host == &first ? process.world.hosts.at("node2") : first;
}

void replicate(const Process& process, const std::string& key, const std::string& value) {
  process.host.memory[key] = value;
  peer_of(process).memory[key] = value;
}

bool is_mirror_connected(const Process& process) {
  const Host& peer = peer_of(process);
  return peer.memory.contains("role") && process.host.memory.contains("role") &&
         !peer.memory.contains("split") && !process.host.memory.contains("split");
}

JobResult fake_drbdadm(const Process& process) {
  Facts& memory = process.host.memory;
  const std::string usable = cat(mebibytes(process.host, "disk size") - 1);
  if (process.has("create-md")) {
    memory["mirror size"] = usable;
    for (const char* key : {"file system", "file system size", "data", "folders"})
      memory.erase(key);
  } else if (process.has("adjust")) {
    const std::string text = process.host.text(mirrors::resource_path(process.argv.back()));
    if (text.empty() || !memory.contains("mirror size")) return exited(1);
    memory["resource"] = text;
    memory.try_emplace("role", "Secondary");
  } else if (process.has("down")) {
    if (memory.contains("mounted")) return exited(1);
    for (const char* key : {"role", "resource"}) memory.erase(key);
  } else if (process.has("primary") || process.has("secondary")) {
    if (!memory.contains("role")) return exited(1);
    memory["role"] = process.has("primary") ? "Primary" : "Secondary";
  } else if (process.has("resize")) {
    replicate(process, "mirror size", usable);
  } else if (process.has("--discard-my-data")) {
    if (!memory.contains("refuses")) memory.erase("split");
  } else if (process.has("new-minor")) {
    memory.try_emplace("role", "Secondary");
  } else if (process.has("set-gi")) {
    if (memory.contains("role")) return exited(1);
    memory["generations"] = "1:0:0:0:1:1:0:0:0:1:0";
  } else if (process.has("get-gi")) {
    return printed(process.host.recall("generations"));
  }
  return printed();
}

JobResult fake_drbdsetup(const Process& process) {
  Host& host = process.host;
  if (process.has("show")) return printed(host.recall("resource"));
  if (!process.has("events2") || !host.memory.contains("role")) return printed();
  for (const char* key : {"next link", "lasting link"}) {
    const std::string link = host.recall(key);
    host.memory.erase("next link");
    if (!link.empty()) return printed(cat("role:", host.recall("role"), " disk:UpToDate ", link));
  }
  return printed(cat("role:", host.recall("role"),
                     " disk:UpToDate size:", mebibytes(host, "mirror size") << 10U,
                     is_mirror_connected(process) ? " connection:Connected peer-disk:UpToDate"
                                                  : " connection:StandAlone"));
}

JobResult fake_lsblk(const Process& process) {
  return printed(cat("sdb ", mebibytes(process.host, "disk size") << 20U, " 0 ",
                     process.host.memory.contains("large sectors") ? 4096 : 512, "\n"));
}

JobResult fake_wipefs(const Process& process) {
  for (const char* key : {"mirror size", "file system", "file system size", "data", "folders"}) {
    if (process.has("--all")) process.host.memory.erase(key);
  }
  return printed(cat(process.host.memory.contains("mirror size") ? "drbd 1\n" : "",
                     process.host.recall("file system")));
}

JobResult fake_tunnel(const Process& process) {
  if (process.has("await")) return exited(peer_of(process).memory.contains("tunnel") ? 0 : 1);
  const std::string text = process.host.text(mirror::tunnel_path(process.argv.back()));
  process.host.memory.erase("tunnel");
  if (!text.empty()) process.host.memory["tunnel"] = text;
  return printed();
}

JobResult fake_wg(const Process& process) {
  const char letter = process.has("genkey") ? 'S' : 'P';
  return printed(cat(std::string(42, letter), process.host.addresses.begin()->back(), "=\n"));
}

/// The scripts that look into a mirror.
JobResult fake_unshare(const Process& process) {
  const std::string& script = process.argv.at(4);
  if (script.find("passwd %U") != std::string::npos) return printed(process.host.recall("owners"));
  return printed(script.find("--output=used") != std::string::npos
                     ? "4096\npage\n"
                     : process.host.recall("folders"));
}

JobResult fake_set_id(const Process& process) {
  if (process.host.memory.contains("busy account")) return exited(3);
  process.host.memory["passwd"] = cat(process.argv.at(3), ":x:", process.argv.at(4), ":8");
  return printed();
}

/// Unless a test sets the facts, they follow from what has been written to the disk.
JobResult fake_mirror_agent(const Process& process) {
  const Host& host = process.host;
  if (process.has("drbdadm")) return fake_drbdadm(process);
  if (process.has("tunnel")) return fake_tunnel(process);
  if (process.has("invalidate")) process.host.memory.erase("split");
  if (!process.has("show")) return printed();
  if (host.memory.contains("disk facts")) return printed(host.recall("disk facts"));
  mirror::DiskFacts facts;
  const std::string signature = host.recall("file system");
  if (signature.starts_with("ext4 ") || signature.starts_with("xfs "))
    facts.file_system = base::trim(signature.substr(signature.find(' ')));
  facts.has_metadata = host.memory.contains("mirror size");
  facts.is_unused = facts.is_half_copied = facts.has_metadata && signature.empty();
  facts.is_proven =
      facts.has_metadata && !host.text(mirrors::resource_path(process.argv.at(3))).empty();
  if (facts.is_proven) facts.path = "/dev/sdb";
  return printed(mirror::to_text(facts));
}

JobResult fake_resize2fs(const Process& process) {
  replicate(process, "file system size", process.host.recall("mirror size"));
  return printed();
}

JobResult fake_mkfs(const Process& process) {
  replicate(process, "file system", "ext4 " + *(std::ranges::find(process.argv, "-U") + 1));
  replicate(process, "data", "");
  return fake_resize2fs(process);
}

/// The host's memory names the only settings that its xfsprogs can read.
JobResult fake_mkfs_xfs(const Process& process) {
  const auto option = std::ranges::find(process.argv, "-c");
  const std::string settings = option == process.argv.end() ? "" : *(option + 1);
  if (!settings.empty() && settings != process.host.recall("xfs settings")) return exited(1);
  if (process.has("-N")) return printed();
  process.host.memory["xfs features"] = settings;
  const std::string uuid = *(std::ranges::find(process.argv, "-m") + 1);
  replicate(process, "file system", "xfs " + uuid.substr(uuid.find('=') + 1));
  replicate(process, "data", "");
  return fake_resize2fs(process);
}

JobResult fake_dumpe2fs(const Process& process) {
  return printed(cat("Block count:   ", mebibytes(process.host, "file system size") << 8U,
                     "\nBlock size:    4096\n"));
}

JobResult fake_mount(const Process& process) {
  process.host.memory.erase("mounted");
  if (process.argv.front() == "mount") process.host.memory["mounted"] = process.argv.back();
  return printed();
}

/// The copy of a directory to the mirror.
JobResult fake_systemd_run(const Process& process) {
  const std::string mounted = process.host.recall("mounted");
  EXPECT_TRUE(!mounted.empty() && process.argv.back().starts_with(mounted));
  std::string data = mounted == process.argv.back() ? "" : process.host.recall("data") + "+";
  for (const std::string& path : process.host.tree(*(process.argv.end() - 2)))
    data += process.host.text(path);
  replicate(process, "data", data);
  const std::string& target = process.argv.back();
  if (target != mounted) replicate(process, "folders", target.substr(target.rfind('/') + 1) + "\n");
  return printed();
}

JobResult fake_findmnt(const Process& process) {
  return printed(process.has("--source") && process.host.recall("role") == "Primary"
                     ? "ext4 /srv/data\n"
                     : "");
}

JobResult fake_sbd(const Process& process) {
  Facts& shared = process.world.shared;
  if (process.has("create"))
    shared["sbd disk"] = cat("Timeout (watchdog) : ", process.argv.at(4),
                             "\nTimeout (msgwait) : ", process.argv.at(6), "\n");
  return shared.contains("sbd disk") ? printed(shared["sbd disk"]) : exited(1);
}

}  // namespace

Programs storage_programs() {
  return {{"drbdadm", fake_drbdadm},
          {"drbdsetup", fake_drbdsetup},
          {"lsblk", fake_lsblk},
          {"wipefs", fake_wipefs},
          {"resize2fs", fake_resize2fs},
          {"mkfs.ext4", fake_mkfs},
          {"mkfs.xfs", fake_mkfs_xfs},
          {"dumpe2fs", fake_dumpe2fs},
          {"mount", fake_mount},
          {"umount", fake_mount},
          {"systemd-run", fake_systemd_run},
          {"findmnt", fake_findmnt},
          {"sbd", fake_sbd},
          {"mirror", fake_mirror_agent},
          {"env",
           [](const Process& process) {
             return run_program(
                 {process.world, process.host, {process.argv.begin() + 2, process.argv.end()}});
           }},
          {"wg", fake_wg},
          {"set-id", fake_set_id},
          {"unshare", fake_unshare}};
}

}  // namespace systole::crmd::fake
