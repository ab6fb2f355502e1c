#include "crmd/survey/node/foreign_programs.h"

#include <algorithm>
#include <ranges>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

constexpr std::string_view kMachineSshdSettings = "/etc/ssh/sshd_config";
/// Of one unit. The oldest ones are the server itself, and the others are its workers.
constexpr int kExaminedProcesses = 20;

bool is_machine_sshd(std::string_view unit) {
  return unit == "ssh.service" || unit == "sshd.service";
}

/// Whether the cluster starts the owner, or systemd does so for one of the service's members.
bool starts_with_a_service(Survey& survey, const Service& service, const std::string& owner) {
  if (owner.empty()) return false;
  if (!owner.ends_with(".service") || !survey.service_of(owner).empty() || is_managed_unit(owner))
    return true;
  return std::ranges::any_of(service.members, [&](const Member& member) {
    return member.is_program() && (survey.required_units(member).contains(owner) ||
                                   survey.unit(member.name).related("Wants").contains(owner));
  });
}

bool is_job_unit(const Unit& unit) {
  return unit.value("Type") == "oneshot" || unit.value("Transient") == "yes" ||
         unit.value("TriggeredBy").contains(".timer");
}

/// The directories as the kernel names them.
std::vector<std::string> real_mounts(Survey& survey, const Service& service) {
  std::vector<std::string> mounts = service.names_of(Member::Kind::kMount);
  for (std::string& each : mounts) {
    const Disk::Resolved real = survey.disk().resolve(each);
    // The path of a mount within another one ends too early.
    if (!lies_in(each, real.path)) each = real.path;
  }
  return mounts;
}

bool listens_at_fixed_port(Survey& survey, const Descriptors& open) {
  return std::ranges::any_of(open.sockets, [&](ino_t socket) {
    const auto found = survey.listeners().find(socket);
    // An editor's or a debugger's helper listens at any free port.
    return found != survey.listeners().end() && found->second.port.ends_with("/tcp") &&
           !has_ephemeral_port(found->second);
  });
}

void examine_process(Survey& survey, pid_t pid, const std::string& unit,
                     const std::vector<std::string>& mounts, std::vector<ForeignProcess>& found) {
  const std::string directory = read_link(base::cat("/proc/", pid, "/cwd"));
  const bool counts_writes = !unit.empty() && !runs_others_programs(unit);
  if ((!counts_writes && !lies_in_any(directory, mounts)) || is_in_container(pid)) return;
  const Descriptors open = descriptors_of(pid);
  for (const std::string& mount : mounts) {
    const bool writes = std::ranges::any_of(open.written, [&](const std::string& path) {
      return lies_in(path, mount) && classify(path) == PathClass::kOrdinary;
    });
    const bool serves = lies_in(directory, mount) && listens_at_fixed_port(survey, open);
    if (writes || serves)
      found.push_back({unit, program_of(pid), mount, writes, serves,
                       !unit.empty() && is_job_unit(survey.foreign_unit(unit))});
  }
}

std::string digest_of_host_keys(Survey& survey) {
  std::string keys;
  for (const std::string& path : list_folder("/etc/ssh", kMostFiles)) {
    if (!is_host_key(path) || !path.ends_with(".pub")) continue;
    // The third word is a comment with the name of the host.
    const std::string text = read_text(path);
    for (const std::string_view word : base::split(text, " \n") | std::views::take(2)) keys += word;
  }
  return survey.contents().digest(keys);
}

/// Whether the machine's sshd has settings for a mount, such as ChrootDirectory.
bool machine_sshd_names(const std::vector<std::string>& mounts) {
  std::string text = read_text(std::string(kMachineSshdSettings));
  for (const std::string& path : list_folder(base::cat(kMachineSshdSettings, ".d"), kMostFiles)) {
    if (path.ends_with(".conf")) text += "\n" + read_text(path);
  }
  return std::ranges::any_of(mentioned_paths(text),
                             [&](const std::string& each) { return lies_in_any(each, mounts); });
}

/// Whether programs such as git or borg log in to an account that owns data of the service. A
/// person with an ordinary shell is more likely an administrator.
bool has_ssh_clients(Survey& survey, const Inventory& needs) {
  return std::ranges::any_of(std::views::values(needs.users), [&](const User& user) {
    if (user.id.empty() || user.id == "0") return false;
    const Disk::Resolved file = survey.disk().resolve(user.home + "/.ssh/authorized_keys");
    const std::string keys = file.is_readable() ? read_text(file.path) : "";
    return user.shell.ends_with("/git-shell") || keys.contains("command=\"") ||
           (!user.is_person && !keys.empty());
  });
}

/// Whether a member is an sshd that has no host keys of its own.
bool borrows_machine_keys(Survey& survey, const Unit& unit) {
  const std::string command = unit.value("ExecStart");
  const std::vector<std::string_view> words = base::split(command, " ");
  if (!calls(command, "sshd") || std::ranges::contains(words, "-h") || command.contains("HostKey"))
    return false;
  const auto option = std::ranges::find(words, "-f");
  const bool has_file = option != words.end() && option + 1 != words.end();
  const Disk::Resolved file =
      survey.disk().resolve(std::string(has_file ? option[1] : kMachineSshdSettings));
  // A variable may hold the options.
  return file.is_readable() && (has_file || !command.contains('$')) &&
         uses_machine_keys(read_text(file.path));
}

class ServerSearch {
 public:
  ServerSearch(Survey& survey, const Service& service, Inventory& needs)
      : survey_(survey),
        service_(service),
        needs_(needs),
        addresses_(service.names_of(Member::Kind::kAddress)),
        has_program_(std::ranges::any_of(service.members, [](const Member& each) {
          return each.is_program() || each.kind == Member::Kind::kKernel;
        })) {}

  void run(const std::set<ino_t>& own_sockets) {
    const std::vector<std::string> mounts = service_.names_of(Member::Kind::kMount);
    const auto is_sshd = [&](const std::string& unit) {
      return calls(survey_.unit(unit).value("ExecStart"), "sshd");
    };
    const bool uses_sshd = !mounts.empty() &&
                           std::ranges::none_of(service_.names_of(Member::Kind::kUnit), is_sshd) &&
                           (machine_sshd_names(mounts) || has_ssh_clients(survey_, needs_));
    for (const std::string& address : addresses_) {
      for (const auto& [socket, listener] : survey_.listeners()) {
        if (!listener.port.ends_with("/tcp") || !listener.covers(address)) continue;
        if (own_sockets.contains(socket)) {
          examine_member(socket, {listener.port, address});
        } else if (is_for_clients(listener, address) ||
                   (uses_sshd && is_machine_sshd(owner_of(holder_of(socket)).value_or("")))) {
          examine_stranger(holder_of(socket), {listener.port, address});
        }
      }
    }
    if (!has_program_ && !mounts.empty() && !addresses_.empty() && !knows_server_ &&
        !is_used_by_other_service(mounts))
      needs_.note_gap("it has no unit, and no --check tells which port its clients use");
  }

 private:
  /// Any server of the machine may listen at all addresses, or at each of them.
  bool is_for_clients(const Listener& listener, const std::string& address) {
    const std::string check =
        base::cat(address, " ", listener.port.substr(0, listener.port.find('/')));
    if (std::ranges::contains(service_.names_of(Member::Kind::kCheck), check)) return true;
    return listener.address == address &&
           std::ranges::none_of(survey_.listeners(), [&](const auto& each) {
             const Listener& other = each.second;
             return other.port == listener.port && !other.is_loopback() &&
                    !std::ranges::contains(survey_.cluster().addresses, other.address);
           });
  }

  void examine_member(ino_t socket, Server server) {
    for (const std::string& name : service_.names_of(Member::Kind::kUnit)) {
      if (!borrows_machine_keys(survey_, survey_.unit(name)) || owner_of(holder_of(socket)) != name)
        continue;
      server.name = name;
      server.host_keys = digest_of_host_keys(survey_);
      needs_.servers.push_back(server);
    }
  }

  void examine_stranger(pid_t pid, Server server) {
    knows_server_ = true;
    // systemd holds the socket of a socket unit, and only that of ssh is known to be no member's.
    const bool is_ssh_socket = pid == 1 && server.port == "22/tcp" && !has_program_;
    if (pid <= 1 && !is_ssh_socket) return;
    const std::string owner = is_ssh_socket ? "" : owner_of(pid).value_or("");
    if (starts_with_a_service(survey_, service_, owner) || !container_of(pid).empty() ||
        std::ranges::contains(needs_.servers, server.port, &Server::port))
      return;
    server.can_be_member =
        !owner.empty() && !runs_others_programs(owner) && !is_job_unit(survey_.foreign_unit(owner));
    server.name = server.can_be_member ? owner : program_of(pid);
    if (is_ssh_socket || (is_machine_sshd(owner) && server.name == "sshd")) {
      server.name = "sshd";
      server.host_keys = digest_of_host_keys(survey_);
    }
    needs_.servers.push_back(std::move(server));
  }

  /// Another service may run --with this one, and have the programs.
  bool is_used_by_other_service(const std::vector<std::string>& mounts) {
    std::vector<ForeignProcess> users;
    for (const auto& [owner, pids] : survey_.processes().by_owner) {
      if (!starts_with_a_service(survey_, service_, owner)) continue;
      for (const pid_t pid : pids | std::views::take(kExaminedProcesses))
        examine_process(survey_, pid, owner, mounts, users);
    }
    return !users.empty();
  }

  Survey& survey_;
  const Service& service_;
  Inventory& needs_;
  std::vector<std::string> addresses_;
  bool has_program_;
  bool knows_server_ = false;
};

}  // namespace

std::vector<ForeignProcess> find_foreign_processes(Survey& survey, const Service& service) {
  const std::vector<std::string> mounts = real_mounts(survey, service);
  // The helpers of the kernel's NFS server keep their state on the mount, and start with it.
  if (mounts.empty() || !service.names_of(Member::Kind::kKernel).empty()) return {};
  std::vector<ForeignProcess> found;
  for (const auto& [owner, pids] : survey.processes().by_owner) {
    if (pids.empty() || starts_with_a_service(survey, service, owner)) continue;
    for (const pid_t pid : pids | std::views::take(kExaminedProcesses))
      examine_process(survey, pid, owner, mounts, found);
  }
  for (const pid_t pid : survey.processes().others) examine_process(survey, pid, "", mounts, found);
  return found;
}

void describe_servers(Survey& survey, const Service& service, const std::set<ino_t>& own_sockets,
                      Inventory& needs) {
  ServerSearch(survey, service, needs).run(own_sockets);
}

void inspect_servers(Survey& survey, const Inventory& needs, Inventory& found) {
  for (const Server& needed : needs.servers) {
    const bool listens = std::ranges::any_of(survey.listeners(), [&](const auto& each) {
      return each.second.port == needed.port && each.second.covers(needed.address);
    });
    // A member listens only on the serving node.
    if (listens || is_managed_unit(needed.name))
      found.servers.push_back(
          {.port = needed.port,
           .host_keys = needed.host_keys.empty() ? "" : digest_of_host_keys(survey)});
  }
}

}  // namespace systole::observer
