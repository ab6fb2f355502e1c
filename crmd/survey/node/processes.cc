#include "crmd/survey/node/processes.h"

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <fstream>

#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/disk.h"
#include "lib/base/strings.h"
#include "lib/model/start_condition.h"
#include "lib/netlink/ip_address.h"
#include "lib/process/unique_fd.h"

namespace systole::observer {
namespace {

constexpr std::size_t kMostDescriptors = 1000;

std::string proc_path(pid_t pid, std::string_view entry) {
  return base::cat("/proc/", pid, "/", entry);
}

std::vector<pid_t> all_pids() {
  constexpr std::size_t kMostProcesses = 50'000;
  std::vector<pid_t> pids;
  for (const std::string& path : list_folder("/proc", kMostProcesses)) {
    if (const auto pid = base::parse_integer<pid_t>(name_of(path))) pids.push_back(*pid);
  }
  std::ranges::sort(pids);
  return pids;
}

/// The words of a line in /proc/PID/status.
std::vector<std::string_view> status_words(const std::string& status, std::string_view name) {
  const std::size_t at = status.find(base::cat("\n", name, ":\t"));
  if (at == std::string::npos) return {};
  const std::string_view rest = std::string_view(status).substr(at + name.size() + 3);
  return base::split(rest.substr(0, rest.find('\n')), " \t");
}

/// The first number of such a line.
std::optional<std::uint32_t> status_number(const std::string& status, std::string_view name) {
  const std::vector<std::string_view> words = status_words(status, name);
  return words.empty() ? std::nullopt : base::parse_integer<std::uint32_t>(words.front());
}

/// Servers overwrite the environment of their workers with a title, so the parent is asked too.
std::optional<std::string> resource_of_process(pid_t pid, int ancestors) {
  const std::string environment = read_text(proc_path(pid, "environ"));
  std::optional<std::string> resource;
  for (const std::string_view entry : base::split(environment, std::string_view("\0", 1))) {
    if (entry.starts_with("OCF_RESKEY_CRM_meta_interval=") && !entry.ends_with("=0")) return "";
    if (entry.starts_with("OCF_RESOURCE_INSTANCE=")) resource = entry.substr(entry.find('=') + 1);
  }
  if (resource || ancestors == 0) return resource;
  const auto parent = status_number(read_text(proc_path(pid, "status")), "PPid").value_or(0);
  return parent > 1 ? resource_of_process(static_cast<pid_t>(parent), ancestors - 1) : resource;
}

void sample_descriptors(pid_t pid, bool has_our_root, const std::string& member,
                        ProcessSample& sample) {
  const Descriptors open = descriptors_of(pid);
  sample.sockets.insert_range(open.sockets);
  if (!has_our_root) return;
  for (const std::string& path : open.read) sample.usage.note(path, Access::kRead, member);
  for (const std::string& path : open.written) sample.note_open_for_writing(path, member);
}

void sample_mappings(pid_t pid, const std::string& member, Usage& usage) {
  std::ifstream maps(proc_path(pid, "maps"));
  for (std::string line; std::getline(maps, line);) {
    const std::size_t at = line.find('/');
    if (at == std::string::npos) continue;
    const bool writes = line.find(" rw-s ") < at;
    usage.note(std::string_view(line).substr(at), writes ? Access::kWrite : Access::kRead, member);
  }
}

/// `field` is ADDRESS:PORT in hexadecimal. The address has 32-bit words in the machine's order.
std::optional<Listener> parse_endpoint(std::string_view field, std::string_view protocol) {
  const auto number = [](std::string_view digits) {
    std::uint32_t value = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), value, 16);
    return value;
  };
  const std::size_t colon = field.find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  std::vector<std::uint32_t> words;
  for (std::size_t at = 0; at < colon; at += 8) words.push_back(number(field.substr(at, 8)));
  const auto address = netlink::IpAddress::from_bytes(
      {reinterpret_cast<const std::uint8_t*>(words.data()), 4 * words.size()});
  if (!address) return std::nullopt;
  std::string text = address->text();
  if (text.starts_with("::ffff:")) text.erase(0, text.rfind(':') + 1);
  return Listener{base::cat(number(field.substr(colon + 1)), "/", protocol), text};
}

}  // namespace

std::optional<std::string> owner_of(pid_t pid) {
  const std::string groups = read_text(proc_path(pid, "cgroup"));
  if (groups.empty()) return std::nullopt;
  for (const std::string_view line : base::split(groups, "\n")) {
    if (!line.starts_with("0::") && line.find(":name=systemd:") == std::string_view::npos) continue;
    for (const std::string_view part : base::split(line, "/")) {
      // systemd's child is there until it moves to its unit.
      if (part == "init.scope" && pid != 1) return std::nullopt;
      if (part == "pacemaker.service") return resource_of_process(pid, 1);
      if (part == "user.slice" || part.ends_with(".scope")) return "";
      if (part.ends_with(".service")) return std::string(part.substr(part[0] == '_' ? 1 : 0));
    }
  }
  return "";
}

std::string container_of(pid_t pid) {
  constexpr std::size_t kIdSize = 64;
  const std::string groups = read_text(proc_path(pid, "cgroup"));
  for (const std::string_view mark : {"/docker-", "/docker/", "/libpod-", "/libpod-payload-"}) {
    const std::size_t at = groups.find(mark);
    if (at == std::string::npos) continue;
    std::string id = groups.substr(at + mark.size(), kIdSize);
    if (id.size() == kIdSize && id.find_first_not_of("0123456789abcdef") == std::string::npos)
      return id;
  }
  return "";
}

bool is_managed_unit(const std::string& unit) {
  const std::string drop_in =
      base::cat(model::kAdministratorsUnits, "/", unit, ".d/", model::kConditionDropIn);
  return access(drop_in.c_str(), F_OK) == 0 ||
         access(model::permit_path(model::kClaimPermits, unit).c_str(), F_OK) == 0;
}

bool is_in_container(pid_t pid) {
  struct stat ours {};
  struct stat theirs {};
  // After chroot(), /proc shows full paths.
  return read_link(proc_path(pid, "root")) == "/" && stat("/", &ours) == 0 &&
         stat(proc_path(pid, "root").c_str(), &theirs) == 0 &&
         (ours.st_dev != theirs.st_dev || ours.st_ino != theirs.st_ino);
}

ProcessTable list_processes() {
  ProcessTable table;
  std::map<pid_t, std::string> owners;
  std::vector<pid_t> ownerless;
  for (const pid_t pid : all_pids()) {
    const std::optional<std::string> owner = owner_of(pid);
    if (!owner) continue;
    (owner->empty() ? ownerless : table.by_owner[*owner]).push_back(pid);
    if (!owner->empty()) owners.emplace(pid, *owner);
  }
  for (const pid_t pid : ownerless) {
    const auto parent = status_number(read_text(proc_path(pid, "status")), "PPid").value_or(0);
    const std::string container = container_of(pid);
    (container.empty() ? table.others : table.by_container[container]).push_back(pid);
    const auto found = owners.find(static_cast<pid_t>(parent));
    if (found == owners.end()) continue;
    table.with_lost_children.insert(found->second);
    if (!container.empty()) table.containers_by_owner[found->second].insert(container);
  }
  return table;
}

Descriptors descriptors_of(pid_t pid) {
  constexpr std::string_view kSocket = "socket:[";
  Descriptors open;
  for (const std::string& link : list_folder(proc_path(pid, "fd"), kMostDescriptors)) {
    std::string target = read_link(link);
    if (target.starts_with(kSocket)) {
      const std::string number = target.substr(kSocket.size(), target.size() - kSocket.size() - 1);
      open.sockets.push_back(base::parse_integer<ino_t>(number).value_or(0));
    }
    // The mode of the link tells how the file was opened, without touching its file system.
    struct stat status {};
    if (target.starts_with('/') && lstat(link.c_str(), &status) == 0)
      ((status.st_mode & S_IWUSR) != 0 ? open.written : open.read).push_back(std::move(target));
  }
  return open;
}

std::string program_of(pid_t pid) {
  return std::string(base::trim(read_text(proc_path(pid, "comm"))));
}

void ProcessSample::note_open_for_writing(const std::string& path, const std::string& member) {
  usage.note(path, Access::kWrite, member);
  if (open_for_writing.size() < kMostFiles) open_for_writing.insert(path);
}

void sample_processes(const std::vector<pid_t>& pids, const std::string& member,
                      ProcessSample& sample) {
  constexpr int kSampledWorkers = 3;
  std::map<std::string, int> workers;
  for (const pid_t pid : pids) {
    const std::string status = read_text(proc_path(pid, "status"));
    if (const auto user = status_number(status, "Uid")) sample.users.insert(*user);
    if (const auto group = status_number(status, "Gid")) sample.groups.insert(*group);
    for (const std::string_view group : status_words(status, "Groups"))
      sample.groups.insert(base::parse_integer<std::uint32_t>(group).value_or(0));
    const std::string kind =
        base::cat(status_number(status, "PPid").value_or(0), read_link(proc_path(pid, "exe")));
    const int number = ++workers[kind];
    if (number > kSampledWorkers || workers.size() > 50) continue;
    const bool has_our_root = !is_in_container(pid);
    sample_descriptors(pid, has_our_root, member, sample);
    if (has_our_root && number == 1) sample_mappings(pid, member, sample.usage);
  }
}

std::map<ino_t, Listener> list_listeners() {
  std::map<ino_t, Listener> listeners;
  for (const std::string_view name : {"tcp", "tcp6", "udp", "udp6"}) {
    const bool is_tcp = name.starts_with("tcp");
    std::ifstream table(base::cat("/proc/net/", name));
    std::string line;
    std::getline(table, line);
    while (std::getline(table, line)) {
      const std::vector<std::string_view> fields = base::split(line, " ");
      // The kernel lists TCP's listeners first, and the rest can be very long.
      if (fields.size() < 10 || (is_tcp && fields[3] != "0A")) break;
      const auto listener = parse_endpoint(fields[1], name.substr(0, 3));
      if (listener && (is_tcp || (fields[3] == "07" && !has_ephemeral_port(*listener))))
        listeners.emplace(base::parse_integer<ino_t>(fields[9]).value_or(0), *listener);
    }
  }
  return listeners;
}

bool has_ephemeral_port(const Listener& listener) {
  const int port =
      base::parse_integer<int>(listener.port.substr(0, listener.port.find('/'))).value_or(0);
  return port >= 32768 && port <= 60999;
}

pid_t holder_of(ino_t socket) {
  const std::string target = base::cat("socket:[", socket, "]");
  for (const pid_t pid : all_pids()) {
    if (std::ranges::count(list_folder(proc_path(pid, "fd"), kMostDescriptors), target, read_link) >
        0)
      return pid;
  }
  return 0;
}

bool can_bind(const std::string& address) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST;
  addrinfo* found = nullptr;
  if (getaddrinfo(address.c_str(), nullptr, &hints, &found) != 0) return false;
  const process::UniqueFd probe(socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const bool is_bound = probe && bind(probe.get(), found->ai_addr, found->ai_addrlen) == 0;
  freeaddrinfo(found);
  return is_bound;
}

}  // namespace systole::observer
