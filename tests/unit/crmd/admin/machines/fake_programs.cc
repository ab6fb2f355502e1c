// systemd and the file tools of a fake machine.

#include <fnmatch.h>
#include <gtest/gtest.h>
#include <algorithm>
#include <filesystem>
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/facts/sbd_settings.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "tests/unit/crmd/admin/machines/fake_witness.h"
#include "tests/unit/crmd/admin/machines/fake_world.h"

namespace systole::crmd::fake {
namespace {

using base::cat;
using machines::JobResult;

Words operands(const Process& process, std::size_t first) {
  Words words(process.argv.begin() + static_cast<std::ptrdiff_t>(first), process.argv.end());
  std::erase_if(words, [](const std::string& word) { return word.starts_with('-'); });
  return words;
}

void start_unit(Host& host, const std::string& unit) {
  if (!host.active.insert(unit).second) return;
  if (unit == "corosync-qdevice.service") host.memory["device conf"] = host.recall("conf");
  if (unit != "corosync.service") return;
  host.memory["conf"] = host.text(machines::kConfPath);
  host.memory["key"] = host.text(machines::kKeyPath);
  if (host.enabled.contains("sbd.service")) host.memory["sbd"] = host.text(facts::sbd_path());
}

void stop_unit(Host& host, const std::string& unit) {
  host.active.erase(unit);
  if (unit != "corosync.service") return;
  for (const char* dependent : {"pacemaker.service", "corosync-qdevice.service"})
    host.active.erase(dependent);
  for (const char* key : {"conf", "key", "sbd", "device conf"}) host.memory.erase(key);
}

JobResult show_unit(const Process& process, const std::string& unit) {
  const Host& host = process.host;
  const std::string state = host.active.contains(unit) ? "active" : "inactive";
  if (process.has("--property=ActiveState")) return printed(state);
  if (process.has("--property=MainPID")) return printed(host.memory.contains("sbd") ? "7" : "0");
  // Every file has the time 2.
  if (process.has("--timestamp=unix"))
    return printed(host.recall("sbd") == host.text(facts::sbd_path()) ? "@3" : "@1");
  return printed(cat("Id=", unit, "\nNames=", unit,
                     "\nLoadState=loaded\nType=simple\nActiveState=", state,
                     "\nUnitFileState=", host.enabled.contains(unit) ? "enabled" : "disabled",
                     "\nFragmentPath=/lib/systemd/system/", unit,
                     "\nDropInPaths=", host.recall("drop-ins " + unit),
                     "\nTriggeredBy=", host.recall("timer of " + unit),
                     "\nTimeoutStartUSec=1min 30s\nTimeoutStopUSec=1min 30s\n"));
}

void reload_units(Host& host) {
  std::erase_if(host.memory,
                [](const auto& entry) { return entry.first.starts_with("drop-ins "); });
  for (const std::string& path : host.tree("/etc/systemd/system")) {
    if (path.ends_with(".conf"))
      host.memory["drop-ins " + std::filesystem::path(path).parent_path().stem().string()] +=
          path + " ";
  }
}

/// A timer fires at the worst moment, just before it is stopped.
void fire_timer(Host& host, const std::string& timer) {
  const std::string service = std::filesystem::path(timer).replace_extension(".service").string();
  if (host.active.contains(timer) && host.recall("timer of " + service) == timer)
    start_unit(host, service);
}

JobResult fake_systemctl(const Process& process) {
  Host& host = process.host;
  const std::string& verb = process.argv.at(1);
  if (verb == "daemon-reload" || verb == "enable" || verb == "disable") reload_units(host);
  for (std::string unit : operands(process, 2)) {
    if (unit.find('.') == unit.npos) unit += ".service";
    if (verb == "show") return show_unit(process, unit);
    if (verb == "is-enabled") return exited(host.enabled.contains(unit) ? 0 : 1);
    if (verb == "enable") host.enabled.insert(unit);
    if (verb == "disable") host.enabled.erase(unit);
    const bool now = process.has("--now");
    if (verb == "stop") fire_timer(host, unit);
    if (verb == "stop" || verb == "restart" || (verb == "disable" && now)) stop_unit(host, unit);
    if (verb == "start" || verb == "restart" || (verb == "enable" && now)) start_unit(host, unit);
  }
  return printed();
}

JobResult move_tree(Host& host, const std::string& from, const std::string& to) {
  const Words paths = host.tree(from);
  for (const std::string& path : paths) {
    File file = host.files.extract(path).mapped();
    file.info.path = to + path.substr(from.size());
    host.put(file);
  }
  return exited(paths.empty() ? 1 : 0);
}

JobResult fake_mv(const Process& process) {
  const Words paths = operands(process, 1);
  if (!process.has("--target-directory")) return move_tree(process.host, paths.at(0), paths.at(1));
  return move_tree(process.host, paths.at(1), paths[0] + paths[1].substr(paths[1].rfind('/')));
}

JobResult fake_find(const Process& process) {
  const std::string& folder = process.argv.at(1);
  if (!process.has("-exec"))
    return printed(process.has("-mindepth") && process.host.tree(folder).size() > 1 ? "entry\n"
                                                                                    : "");
  for (const std::string& path : process.host.tree(folder.substr(0, folder.size() - 1))) {
    if (::fnmatch((folder + process.argv.at(7)).c_str(), path.c_str(), FNM_PATHNAME) != 0) continue;
    move_tree(process.host, path, cat(process.argv.at(11), "/", path.substr(folder.size())));
  }
  return printed();
}

JobResult fake_rm(const Process& process) {
  for (const std::string& path : operands(process, 1)) {
    const Words tree = process.host.tree(path);
    if (tree.size() > 1 && !process.has("-rf")) continue;
    for (const std::string& each : tree) process.host.files.erase(each);
  }
  return printed();
}

JobResult fake_mkdir(const Process& process) {
  for (const std::string& word : process.argv) {
    if (word.starts_with('/')) process.host.put({{word, machines::FileInfo::Kind::kFolder, 0755}});
  }
  return printed();
}

JobResult fake_cat(const Process& process) {
  const std::string& path = process.argv.back();
  return process.host.files.contains(path) ? printed(process.host.text(path)) : exited(1);
}

JobResult fake_grep(const Process& process) {
  const Words words = operands(process, 1);
  std::string found;
  for (const std::string& path : process.host.tree(words.at(1))) {
    for (const std::string_view line : base::split(process.host.files.at(path).content, "\n")) {
      if (line.starts_with(words[0].substr(1))) found += cat(path, ":", line, "\n");
    }
  }
  return printed(found);
}

JobResult fake_sh(const Process& process) {
  // The witness's scripts find a free port, or make the certificates for an address.
  if (process.argv.at(1) == "-s")
    return printed(process.argv.size() == 2 ? "2390" : "ca|server|key|client|key|");
  const auto mentions = [&](std::string_view text) {
    return process.argv.at(2).find(text) != std::string::npos;
  };
  if (mentions("rm \"$0\""))
    return fake_rm({process.world, process.host, {"rm", process.argv.at(3)}});
  if (mentions("exec \"$@\"")) {
    fake_rm({process.world, process.host, {"rm", process.argv.at(3)}});
    return run_program(
        {process.world, process.host, {process.argv.begin() + 4, process.argv.end()}});
  }
  if (mentions("umount")) return run_program({process.world, process.host, {"umount"}});
  if (mentions("passwd %U")) return printed(process.host.recall("owners"));
  if (mentions("etcd --version")) return printed(process.host.recall("etcd version"));
  if (mentions("queue_directory")) return printed(process.host.recall("in " + process.argv.at(3)));
  if (mentions("promote_secondaries")) return printed();
  // These scripts look for obstacles, and find none.
  const Words queries = {"corosync -t", "command -v", "drbdadm dump", "find ", "cksum", "dpkg"};
  EXPECT_TRUE(std::ranges::any_of(queries, mentions)) << "unknown script: " << process.argv[2];
  return printed();
}

Programs all_programs() {
  Programs all = {{"systemctl", fake_systemctl},
                  {"mv", fake_mv},
                  {"find", fake_find},
                  {"rm", fake_rm},
                  {"rmdir", fake_rm},
                  {"mkdir", fake_mkdir},
                  {"cat", fake_cat},
                  {"grep", fake_grep},
                  {"sh", fake_sh}};
  all["getent"] = [](const Process& process) { return printed(process.host.recall("passwd")); };
  // The fake machines have no jobs to propose.
  all["systole-job"] = [](const Process&) { return printed(); };
  all["systole-observer"] = fake_observer;
  all["getcap"] = [](const Process& process) {
    const std::string& path = process.argv.back();
    const std::string value = process.host.recall("capabilities of " + path);
    return printed(value.empty() ? "" : base::cat(path, " ", value, "\n"));
  };
  all["setcap"] = [](const Process& process) {
    process.host.memory["capabilities of " + process.argv[2]] = process.argv[1];
    return printed();
  };
  all["nproc"] = [](const Process& process) {
    return printed(process.host.memory.contains("one processor") ? "1" : "2");
  };
  all["modinfo"] = [](const Process& process) {
    const std::string version = process.host.recall("driver");
    return version == "none" ? exited(1) : printed(version);
  };
  all["stat"] = [](const Process&) { return printed("@2"); };
  all["realpath"] = [](const Process& process) { return printed(process.argv.back() + "\n"); };
  for (const char* name :
       {"test", "sync", "modprobe", "udevadm", "du", "df", "cmp", "dpkg-query", "date"}) {
    all[name] = [](const Process&) { return printed(); };
  }
  all["systemd-detect-virt"] = [](const Process& process) {
    return process.host.memory.contains("virtual machine") ? printed() : exited(1);
  };
  for (const char* name : {"blkid", "mountpoint"})
    all[name] = [](const Process&) { return exited(2); };
  all.merge(cluster_programs());
  all.merge(storage_programs());
  all.merge(witness_programs());
  return all;
}

}  // namespace

void Host::put(File file) {
  const std::string path = file.info.path;
  if (const std::string parent = path.substr(0, path.rfind('/'));
      !parent.empty() && !files.contains(parent)) {
    put({{parent, machines::FileInfo::Kind::kFolder, 0755}});
  }
  if (file.info.kind == machines::FileInfo::Kind::kFile)
    file.info.digest = base::md5_hex(file.content);
  files[path] = std::move(file);
}

Words Host::tree(const std::string& path) const {
  Words paths;
  for (auto each = files.lower_bound(path); each != files.end() && each->first.starts_with(path);
       ++each) {
    if (machines::lies_in(each->first, path)) paths.push_back(each->first);
  }
  return paths;
}

bool Process::has(std::string_view word) const {
  return std::ranges::count(argv, word) > 0;
}

JobResult run_program(const Process& process) {
  static const Programs programs = all_programs();
  const auto found = programs.find(std::filesystem::path(process.argv.front()).filename());
  if (found != programs.end()) return found->second(process);
  ADD_FAILURE() << "unknown program: " << base::join(process.argv, " ");
  return exited(127);
}

}  // namespace systole::crmd::fake
