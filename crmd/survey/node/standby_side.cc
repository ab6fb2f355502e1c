#include <sys/statvfs.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>

#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/engines.h"
#include "crmd/survey/node/foreign_programs.h"
#include "crmd/survey/node/inspection.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/model/start_condition.h"

namespace systole::observer {
namespace {

void inspect_files(Survey& survey, const Inventory& needs, Inventory& found) {
  for (const auto& [path, needed] : needs.files) {
    const File& file = found.files[path] = survey.describe_file(path, !needed.digest.empty());
    if (!needed.is_listed || file.type != File::Type::kFolder) continue;
    for (const std::string& entry : list_folder(path, kMostFiles)) {
      if (needs.files.contains(entry)) continue;
      File extra = survey.describe_file(entry, false);
      if (is_compared_entry(entry, extra.type)) found.files[entry] = std::move(extra);
    }
  }
  survey.add_packages(found);
  for (const auto& each : needs.packages) {
    if (const auto package = survey.packages().find(each.first))
      found.packages[each.first] = *package;
  }
}

void inspect_programs(Survey& survey, const Inventory& needs, Inventory& found) {
  for (const auto& [name, needed] : needs.programs) {
    std::string state = survey.unit(name).value("LoadState");
    if (name.starts_with('/'))
      state = survey.disk().status_of(survey.disk().resolve(name).path) ? "loaded" : "not-found";
    if (state.empty()) found.note_gap("systemd does not answer on " + survey.node().name);
    found.programs[name] = {needed.resource, state};
  }
}

std::string socket_unit_of(Survey& survey, const Listener& listener) {
  const std::string ending = ":" + listener.port.substr(0, listener.port.find('/'));
  const std::string table =
      survey.queries().ask({{"systemctl", "list-sockets", "--no-legend", "--full"}}).value_or("");
  for (const std::string_view line : base::split(table, "\n")) {
    const std::vector<std::string_view> words = base::split(line, " ");
    if (words.size() > 1 && words[0].ends_with(ending)) return std::string(words[1]);
  }
  return "";
}

/// Nothing if the service itself has the port, as before `systole service add`.
std::optional<Listener> with_holder(Survey& survey, const Service& service, ino_t socket,
                                    Listener listener) {
  const pid_t pid = holder_of(socket);
  std::string owner = pid == 1 ? socket_unit_of(survey, listener) : owner_of(pid).value_or("");
  const std::optional<std::string> found = foreign_container_with(survey, service, listener);
  const std::string triggered = pid == 1 ? owner.substr(0, owner.rfind('.')) + ".service" : owner;
  if (!found || survey.service_of(triggered) == service.name) return std::nullopt;
  const std::string& container = *found;
  if (runs_others_programs(owner)) owner.clear();
  if (!container.empty()) {
    listener.holder = "the container " + container;
    listener.release = "docker stop " + base::shell_quote(container);
  } else if (!survey.service_of(owner).empty() ||
             access(model::permit_path(model::kClaimPermits, owner).c_str(), F_OK) == 0) {
    listener.holder =
        owner + ", which the cluster manages; let each service listen only at its own address";
  } else if (owner.ends_with(".service") || owner.ends_with(".socket")) {
    listener.holder = owner;
    const bool is_transient = access(("/run/systemd/transient/" + owner).c_str(), F_OK) == 0;
    listener.release =
        (is_transient ? "systemctl stop " : "systemctl disable --now ") + base::shell_quote(owner);
  } else if (pid > 1) {
    listener.holder = base::cat(program_of(pid), " (process ", pid, ")");
    listener.release = base::cat("kill ", pid);
  } else {
    listener.holder = "the system";
  }
  return listener;
}

void inspect_listeners(Survey& survey, const Service& service, const Inventory& needs,
                       Inventory& found) {
  for (const Listener& needed : needs.listeners) {
    for (const auto& [socket, listener] : survey.listeners()) {
      if (!listener.conflicts_with(needed) ||
          std::ranges::count(found.listeners, listener.port, &Listener::port) > 0)
        continue;
      if (auto taken = with_holder(survey, service, socket, listener))
        found.listeners.push_back(*std::move(taken));
    }
  }
  for (const auto& [address, file] : needs.bound_addresses) {
    if (survey.names_address(file, address) && !can_bind(address))
      found.bound_addresses[address] = file;
  }
}

/// An errno, or 0. After an I/O error, ext4 can still be mounted "rw" and open files for writing,
/// but it cannot start a transaction. Removing an attribute that does not exist starts one and
/// changes nothing, so it wears a flash disk less than a write does.
int write_error_in(const std::string& folder) {
  struct statvfs space {};
  if (statvfs(folder.c_str(), &space) != 0) return errno == EIO ? EIO : 0;
  if (space.f_files > 0 && space.f_ffree == 0) return ENOSPC;
  if (removexattr(folder.c_str(), "user.systole-absent") == 0) return 0;
  return errno == EROFS || errno == EIO ? errno : 0;
}

}  // namespace

model::ServiceReadiness judge_standby(Survey& survey, const Service& service,
                                      const Profile& profile, Memory& memory) {
  const Inventory& needs = profile.needs;
  model::ServiceReadiness readiness{service.name, profile.node};
  if (profile.key_id != survey.key_id()) {
    readiness.gap = "the nodes have different keys for Corosync";
    return readiness;
  }
  Inventory found{.processor = own_processor(), .gap = needs.gap};
  inspect_programs(survey, needs, found);
  inspect_files(survey, needs, found);
  inspect_listeners(survey, service, needs, found);
  inspect_servers(survey, needs, found);
  inspect_docker(survey, needs, found);
  inspect_libvirt(survey, needs, found);
  survey.accounts().list_all(survey.digester(), memory.passwords, found);
  if (needs.has_hosts) found.hosts = survey.hosts();
  for (const auto& [path, file] : needs.files) {
    if (!file.reader.empty()) memory.usage.note(path, Access::kRead, file.reader);
  }
  forget_obsolete(survey, service, memory.usage);
  readiness.is_complete = found.gap.empty();
  readiness.gap = found.gap;
  readiness.findings =
      compare({service, profile, found, survey.node().name, survey.node().address},
              survey.cluster().accepted, std::time(nullptr), memory.differing_since);
  return readiness;
}

model::ReadinessFindings probe_system_disk(const std::string& node) {
  for (const char* folder : {"/var/lib/corosync", "/var/lib/pacemaker/cib", "/var/log"}) {
    const int error = write_error_in(folder);
    if (error == 0) continue;
    model::ReadinessFinding finding{std::string(model::readiness_rule::kDiskNotWritable), folder,
                                    base::cat("The system disk of ", node, " is not writable at ",
                                              folder, ": ", std::strerror(error)),
                                    "systemctl reboot", node};
    if (error == ENOSPC) {
      finding.text += "; it has no inodes left, so delete files";
      finding.repair.clear();
    }
    return {finding};
  }
  return {};
}

}  // namespace systole::observer
