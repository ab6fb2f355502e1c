#include "agents/native/filesystem/users.h"

#include <fcntl.h>
#include <linux/kcmp.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <charconv>
#include <csignal>
#include <map>
#include <optional>
#include <utility>
#include "agents/native/filesystem/proc.h"
#include "lib/base/strings.h"
#include "lib/process/pidfd.h"
#include "lib/process/start_time.h"

namespace systole::native::filesystem {
namespace {

/// The kernel keeps only this many bytes of a program's name.
constexpr size_t kNameSize = 15;
constexpr std::array<std::string_view, 19> kClusterDaemons = {"corosync",
                                                              "corosync-qdevice",
                                                              "dlm_controld",
                                                              "pacemaker-attrd",
                                                              "pacemaker-based",
                                                              "pacemaker-controld",
                                                              "pacemaker-execd",
                                                              "pacemaker-fenced",
                                                              "pacemaker-remoted",
                                                              "pacemaker-schedulerd",
                                                              "pacemakerd",
                                                              "sbd",
                                                              "systole-agent-keeper",
                                                              "systole-dashboard",
                                                              "systole-guard",
                                                              "systole-lvs",
                                                              "systole-recorder",
                                                              "systole-remote-login",
                                                              "systole-watch-finder"};

/// SIOCUNIXFILE of linux/un.h, which cannot be included together with the C library's headers.
constexpr unsigned long kOpenSocketFile = SIOCPROTOPRIVATE;
/// PIDFD_THREAD of Linux 6.9.
constexpr int kThreadPidfd = O_EXCL;

bool is_unix_socket(const std::string& link) {
  std::array<char, 32> protocol{};
  return getxattr(link.c_str(), "system.sockprotoname", protocol.data(), protocol.size() - 1) > 0 &&
         std::string_view(protocol.data()).starts_with("UNIX");
}

/// Opens the file to which a Unix socket of another process is bound. /proc/net/unix has only the
/// text that was given to bind(), and the socket diagnostics have only the device.
process::UniqueFd file_of_socket(pid_t pid, pid_t thread, int descriptor, const std::string& link) {
  if (!is_unix_socket(link)) return {};
  process::UniqueFd owner = process::open_pidfd(thread, kThreadPidfd);
  if (!owner) owner = process::open_pidfd(pid);
  const process::UniqueFd socket = process::duplicate_from(owner, descriptor);
  // The request means something else to other files, and the descriptor may have changed.
  if (!socket || !is_unix_socket(base::cat("/proc/self/fd/", socket.get()))) return {};
  return process::UniqueFd(ioctl(socket.get(), kOpenSocketFile));
}

/// The two hexadecimal numbers of "A-B" or "A:B".
std::pair<uint64_t, uint64_t> hex_pair(std::string_view text) {
  std::pair<uint64_t, uint64_t> pair;
  const char* end = text.data() + text.size();
  const char* gap = std::from_chars(text.data(), end, pair.first, 16).ptr;
  if (gap != end) std::from_chars(gap + 1, end, pair.second, 16);
  return pair;
}

std::string hex_text(uint64_t number) {
  std::array<char, 16> digits{};
  return {digits.data(), std::to_chars(digits.begin(), digits.end(), number, 16).ptr};
}

/// One search. Its functions return the id of a wanted mount that is used, or nothing.
class Scanner {
 public:
  explicit Scanner(const Wanted& wanted) : wanted_(wanted) {}

  std::optional<int> scan_process(pid_t pid) {
    std::optional<pid_t> first;
    for (const pid_t thread : ids_in(base::cat("/proc/", pid, "/task"))) {
      // Unlike /proc/PID/task/TID, this folder has map_files.
      const std::string folder = base::cat("/proc/", thread, "/");
      const auto has_own = [&](int part) {
        return !first || syscall(SYS_kcmp, *first, thread, part, 0, 0) != 0;
      };
      std::optional<int> used;
      if (has_own(KCMP_FS)) used = check_link(folder + "cwd");
      if (!used && has_own(KCMP_FS)) used = check_link(folder + "root");
      if (!used && has_own(KCMP_FILES)) used = scan_files(pid, thread);
      if (!used && has_own(KCMP_VM)) used = scan_memory(thread);
      if (used) return used;
      // A main thread that has ended shares nothing with the others.
      if (!first && !link_text(folder + "exe").empty()) first = thread;
    }
    return std::nullopt;
  }

 private:
  std::optional<int> check(int id, const std::string& link) {
    if (id < 0) return std::nullopt;
    const auto [answer, is_new] = answers_.try_emplace(id);
    if (is_new) answer->second = wanted_.contains(id, link);
    return answer->second ? std::optional(id) : std::nullopt;
  }

  std::optional<int> check_file(const process::UniqueFd& file) {
    return check(mount_id_of(file.get()), base::cat("/proc/self/fd/", file.get()));
  }

  std::optional<int> check_link(const std::string& link) {
    return check_file(process::UniqueFd(open(link.c_str(), O_PATH | O_CLOEXEC)));
  }

  std::optional<int> scan_files(pid_t pid, pid_t thread) {
    for (const int descriptor : ids_in(base::cat("/proc/", thread, "/fd"))) {
      const std::string link = base::cat("/proc/", thread, "/fd/", descriptor);
      const std::string text = link_text(link);
      std::optional<int> used;
      if (text.starts_with("socket:")) {
        used = check_file(file_of_socket(pid, thread, descriptor, link));
      } else if (text.empty() || text.starts_with('/')) {
        // A path that is too long has no text.
        const std::string details = read_in_proc(base::cat(thread, "/fdinfo/", descriptor));
        used = check(number_in(details, "mnt_id"), link);
      }
      if (used) return used;
    }
    return std::nullopt;
  }

  std::optional<int> scan_memory(pid_t thread) {
    if (const auto used = check_link(base::cat("/proc/", thread, "/exe"))) return used;
    const std::string maps = read_in_proc(base::cat(thread, "/maps"));
    std::string_view last_file;
    for (const std::string_view line : base::split(maps, "\n")) {
      // The columns are the range, the permissions, the offset, the device and the inode.
      const auto columns = base::split(line, " ");
      if (columns.size() < 5 || columns[4] == "0") continue;
      // A library has several mappings in a row.
      const std::string_view file =
          line.substr(static_cast<size_t>(columns[3].data() - line.data()));
      if (std::exchange(last_file, file) == file) continue;
      const auto [high, low] = hex_pair(columns[3]);
      const dev_t number = makedev(static_cast<unsigned>(high), static_cast<unsigned>(low));
      if (high != 0 && !wanted_.numbers.contains(number)) continue;
      const auto [from, to] = hex_pair(columns[0]);
      const std::string link =
          base::cat("/proc/", thread, "/map_files/", hex_text(from), "-", hex_text(to));
      if (const auto used = check_link(link)) return used;
    }
    return std::nullopt;
  }

  const Wanted& wanted_;
  std::map<int, bool> answers_;
};

std::set<pid_t> own_ancestry() {
  std::set<pid_t> pids = {1};
  pid_t pid = getpid();
  while (pid > 1 && pids.insert(pid).second) {
    pid = number_in(read_in_proc(base::cat(pid, "/status")), "PPid");
  }
  return pids;
}

}  // namespace

std::vector<User> find_users(const Wanted& wanted) {
  std::vector<User> users;
  const std::set<pid_t> ancestry = own_ancestry();
  Scanner scanner(wanted);
  for (const pid_t pid : ids_in("/proc")) {
    std::string start_time = process::start_time_of(pid);
    const std::optional<int> used = scanner.scan_process(pid);
    if (!used) continue;
    const std::string name(base::trim(read_in_proc(base::cat(pid, "/comm"))));
    const auto is_named = [&](std::string_view daemon) {
      return name == daemon.substr(0, kNameSize);
    };
    users.push_back({pid, std::move(start_time), name, *used,
                     ancestry.contains(pid) || std::ranges::any_of(kClusterDaemons, is_named)});
  }
  return users;
}

void send_signal(const User& user, int signal) {
  const process::UniqueFd handle = process::open_pidfd(user.pid);
  if (process::start_time_of(user.pid) != user.start_time) return;
  if (handle) {
    syscall(SYS_pidfd_send_signal, handle.get(), signal, nullptr, 0);
  } else {
    kill(user.pid, signal);
  }
}

}  // namespace systole::native::filesystem
