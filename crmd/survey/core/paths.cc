#include "crmd/survey/core/paths.h"

#include <algorithm>
#include <cctype>

#include "lib/base/strings.h"
#include "lib/model/start_condition.h"

namespace systole::observer {
namespace {

constexpr std::string_view kMachineEntries =
    "NetworkManager X11 alternatives apparmor apt avahi ca-certificates chrony dbus-1 default dhcp "
    "dpkg emacs firewalld fstab hostname hosts init iscsi kernel logcheck lvm machine-id monit "
    "netplan network networkd-dispatcher pki ppp resolvconf runit security selinux skel ssh ssl sv "
    "sysconfig systemd udev ufw xdg";

constexpr std::string_view kTables =
    "/etc/passwd /etc/group /etc/shadow /etc/gshadow /etc/subuid /etc/subgid /etc/hosts";

constexpr std::string_view kIdentityPaths =
    "/boot /etc/NetworkManager /etc/adjtime /etc/corosync /etc/crypttab /etc/fstab /etc/hostid "
    "/etc/hostname /etc/iscsi /etc/krb5.keytab /etc/lvm /etc/machine-id /etc/machine-info "
    "/etc/mtab /etc/netplan /etc/network /etc/resolv.conf /etc/systole /usr/lib/modules "
    "/var/lib/apt /var/lib/corosync /var/lib/dbus /var/lib/dpkg /var/lib/pacemaker /var/lib/rpm "
    "/var/lib/sss /var/lib/systemd /var/lib/systole "
    "/var/lib/sudo "
    // The system generates these on each node.
    "/etc/ssl/certs/java /etc/ssl/certs/ssl-cert-snakeoil.pem "
    "/etc/ssl/private/ssl-cert-snakeoil.key";

constexpr std::string_view kScratchFolders =
    "/dev /proc /run /sys /tmp /var/cache /var/crash /var/lock /var/run /var/tmp "
    // The engines' volumes are found through their containers.
    "/var/lib/containers /var/lib/docker "
    // These programs keep rewriting caches under ordinary names, which no rule can tell from data.
    "/var/lib/dovecot /var/lib/exim4 /var/lib/postfix /var/lib/varnish /var/spool/exim4/db "
    "/var/spool/squid";
constexpr std::string_view kScratchFolderNames =
    ".cache .git __pycache__ cache caches lock locks pid run temp tmp";
constexpr std::string_view kScratchEndings =
    "~ .bak .cache .dpkg-dist .dpkg-new .dpkg-old .jsa .lck .lock .old .orig .pid .pyc .rnd "
    ".rpmnew .rpmsave .sock .swp .tmp .ucf-dist .ucf-old /LOCK /lock /shm";

/// Folders in which each application or person has a directory.
constexpr std::string_view kDataParents =
    "/var/cache /var/lib/private /var/lib /var/local /var/opt /var/spool /var";
constexpr std::string_view kSystemFolders =
    "/ /etc /opt /root /srv /usr /usr/local /var /var/lib /var/spool";

constexpr std::string_view kApplicationParents = "/opt /srv /var/www";
/// These have the files of many programs.
constexpr std::string_view kSharedFolders =
    "/home /usr/local /usr/local/bin /usr/local/etc /usr/local/lib /usr/local/libexec "
    "/usr/local/sbin /usr/local/share";

constexpr std::string_view kSystemTrees =
    "/bin /boot /dev /etc /lib /lib32 /lib64 /opt /proc /run /sbin /snap /srv /sys /tmp /usr /var";

/// Does not allocate, because it runs for each file that a service opens.
template <typename Test>
bool any_part(std::string_view list, char separator, const Test& test) {
  while (!list.empty()) {
    const std::string_view part = list.substr(0, list.find(separator));
    if (!part.empty() && test(part)) return true;
    list.remove_prefix(std::min(part.size() + 1, list.size()));
  }
  return false;
}

bool is_listed(std::string_view word, std::string_view list) {
  return any_part(list, ' ', [&](std::string_view each) { return each == word; });
}

bool ends_with_any(std::string_view path, std::string_view endings) {
  return any_part(endings, ' ', [&](std::string_view each) { return path.ends_with(each); });
}

bool has_folder_named(std::string_view path, std::string_view names) {
  // Libraries have modules with names such as "cache" and "log".
  if (lies_in_any(path, "/etc /usr/lib /usr/share") ||
      ends_with_any(path, ".conf .jar .js .pm .py .rb .so"))
    return false;
  return any_part(folder_of(path), '/',
                  [&](std::string_view each) { return is_listed(each, names); });
}

bool is_scratch(std::string_view path) {
  if (ends_with_any(path, kScratchEndings) || path.contains(".before-mirror")) return true;
  // On Debian, BIND keeps its private keys and all zones with a relative file name there.
  if (path.starts_with("/var/cache/bind/")) {
    return name_of(path).starts_with("managed-keys.") || name_of(path).starts_with("tmp-") ||
           ends_with_any(path, ".mkeys .mkeys.jnl /named.stats /named_dump.db /_default.tsigkeys");
  }
  return lies_in_any(path, kScratchFolders) || has_folder_named(path, kScratchFolderNames);
}

std::vector<std::string_view> lines_without_comments(std::string_view text) {
  std::vector<std::string_view> lines;
  for (std::string_view line : base::split(text, "\n")) {
    line = base::trim(line.substr(0, line.find('#')));
    if (!line.starts_with(';') && !line.starts_with("//")) lines.push_back(line);
  }
  return lines;
}

}  // namespace

bool lies_in(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) &&
         (path.size() == folder.size() || folder.ends_with('/') || path[folder.size()] == '/');
}

bool lies_in_any(std::string_view path, std::string_view folders) {
  return any_part(folders, ' ', [&](std::string_view folder) { return lies_in(path, folder); });
}

bool lies_in_any(std::string_view path, const std::vector<std::string>& folders) {
  return std::ranges::any_of(folders, [&](const std::string& each) { return lies_in(path, each); });
}

std::string_view folder_of(std::string_view path) {
  return path.substr(0, std::max<std::size_t>(path.rfind('/'), 1));
}

std::string_view name_of(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

std::string normal_path(std::string_view path) {
  std::vector<std::string> parts;
  for (const std::string_view part : base::split(path, "/")) {
    if (part == ".." && !parts.empty()) parts.pop_back();
    if (part != ".." && part != ".") parts.emplace_back(part);
  }
  return "/" + base::join(parts, "/");
}

PathClass classify(std::string_view path) {
  if (is_listed(path, kTables)) return PathClass::kTable;
  if (lies_in_any(path, kIdentityPaths) || is_host_key(path) ||
      name_of(path) == model::kConditionDropIn)
    return PathClass::kIdentity;
  if (is_scratch(path)) return PathClass::kScratch;
  // Databases such as LevelDB and Kafka keep their data in files with a number and ".log".
  const bool is_segment = name_of(path).starts_with("00");
  const bool is_log =
      lies_in(path, "/var/log") || (ends_with_any(path, ".err .log .out _log") && !is_segment) ||
      name_of(path).find(".log.") != std::string_view::npos ||
      name_of(path).find(".log-") != std::string_view::npos || has_folder_named(path, "log logs");
  return is_log ? PathClass::kLog : PathClass::kOrdinary;
}

bool is_machine_entry(std::string_view entry) {
  return entry.ends_with(".d") || entry.starts_with("cron") || is_listed(entry, kMachineEntries);
}

std::set<std::string> conventional_settings(const std::string& unit) {
  const std::string name = unit.substr(0, std::min(unit.find('@'), unit.rfind('.')));
  if (name.empty() || name.starts_with('.') || is_machine_entry(name)) return {};
  return {"/etc/" + name, base::cat("/etc/", name, ".conf"), base::cat("/etc/", name, ".d"),
          "/etc/default/" + name};
}

std::set<std::string> administrators_unit_paths(const std::string& unit) {
  std::set<std::string> paths = {base::cat(model::kAdministratorsUnits, "/", unit)};
  const std::size_t at = unit.find('@');
  const std::size_t dot = unit.rfind('.');
  if (at < dot && dot != std::string::npos)
    paths.insert(
        base::cat(model::kAdministratorsUnits, "/", unit.substr(0, at + 1), unit.substr(dot)));
  return paths;
}

bool is_host_key(std::string_view path) {
  return path.starts_with("/etc/ssh/ssh_host_");
}

std::string_view original_of_chroot_copy(std::string_view path) {
  if (!lies_in_any(path, "/var/lib /var/spool")) return {};
  // The root is the folder of a program, such as /var/spool/postfix.
  const std::size_t root = path.find('/', path.find('/', std::string_view("/var/").size()) + 1);
  const std::string_view inside = path.substr(std::min(root, path.size()));
  return lies_in_any(inside, "/etc /lib /lib64 /usr") ? inside : std::string_view();
}

bool is_certificate(std::string_view path) {
  return ends_with_any(path, ".cer .crt .jks .key .p12 .pem .pfx");
}

bool is_volatile(std::string_view path) {
  return classify(path) == PathClass::kScratch || classify(path) == PathClass::kLog ||
         ends_with_any(path, ".img .qcow2 .raw .state");
}

bool is_system_file(std::string_view path) {
  return lies_in_any(path, "/bin /etc/pki/ca-trust /lib /lib64 /sbin /usr") &&
         !lies_in(path, "/usr/local");
}

bool names_processor(std::string_view path) {
  return std::ranges::any_of(
      base::split("x86_64 x86-64 amd64 aarch64 arm64 linux-gnu", " "),
      [&](std::string_view word) { return find_word(path, word) != std::string_view::npos; });
}

bool is_among_settings(std::string_view path) {
  return lies_in_any(path, "/etc /root /usr/local/bin /usr/local/etc /usr/local/sbin");
}

std::string data_directory_of(std::string_view file, const std::vector<std::string>& mounts) {
  std::size_t end = folder_of(file).size();
  for (const std::string_view parent : base::split(kDataParents, " ")) {
    if (!lies_in(file, parent)) continue;
    end = parent.size();
    break;
  }
  for (; end != std::string_view::npos; end = file.find('/', end + 1)) {
    const std::string_view folder = file.substr(0, end);
    const auto is_inside = [&](const std::string& mount) { return lies_in(mount, folder); };
    if (!is_listed(folder, kSystemFolders) && !is_listed(folder, kDataParents) &&
        std::ranges::none_of(mounts, is_inside))
      return std::string(folder);
  }
  return std::string(file);
}

std::string application_of(std::string_view file, const std::set<std::string>& named) {
  for (auto end = file.find('/', 1); end != std::string_view::npos; end = file.find('/', end + 1)) {
    std::string folder(file.substr(0, end));
    if (is_listed(folder_of(folder), kApplicationParents)) return folder;
    const bool is_shared = is_listed(folder, kSharedFolders) || folder_of(folder) == "/home";
    if (lies_in_any(folder, "/home /usr/local") && !is_shared && named.contains(folder))
      return folder;
  }
  return "";
}

std::string home_of(std::string_view path) {
  // The folders directly in these belong to a person or to a disk.
  const std::size_t depth = lies_in_any(path, "/home /media /mnt") ? 3 : 2;
  const std::vector<std::string_view> parts = base::split(path, "/");
  if (parts.size() < depth || lies_in_any(path, kSystemTrees) || parts[depth - 1].starts_with('.'))
    return "";
  std::string home;
  for (std::size_t at = 0; at < depth; ++at) home += base::cat("/", parts[at]);
  return classify(home + "/") == PathClass::kOrdinary && classify(path) == PathClass::kOrdinary
             ? home
             : "";
}

std::vector<std::string> mentioned_paths(std::string_view text) {
  constexpr std::size_t kMostMentions = 500;
  std::set<std::string> paths;
  for (const std::string_view line : lines_without_comments(text)) {
    for (const std::string_view word : base::split(line, " \t\"'=:;,<>()[]|`")) {
      const bool is_absolute = word.size() > 1 && word[0] == '/' && word[1] != '/';
      const bool is_log = word.ends_with("log") && word.find('/') != std::string_view::npos;
      if ((is_absolute || is_log) && paths.size() < kMostMentions) paths.emplace(word);
    }
  }
  return {paths.begin(), paths.end()};
}

std::size_t find_word(std::string_view text, std::string_view word) {
  const auto continues = [&](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  std::size_t at = word.empty() ? std::string_view::npos : text.find(word);
  while (at != std::string_view::npos && (continues(at - 1) || continues(at + word.size())))
    at = text.find(word, at + 1);
  return at;
}

bool mentions(std::string_view text, std::string_view word) {
  return std::ranges::any_of(lines_without_comments(text), [&](std::string_view line) {
    return find_word(line, word) != std::string_view::npos;
  });
}

bool calls(std::string_view script, std::string_view program) {
  return std::ranges::any_of(lines_without_comments(script), [&](std::string_view line) {
    return std::ranges::any_of(base::split(line, " \t\"'=;&|()`"), [&](std::string_view word) {
      return name_of(word) == program && (word == program || folder_of(word).ends_with("bin"));
    });
  });
}

std::string without_host_name(std::string_view text, std::string_view host) {
  std::string neutral;
  for (auto at = find_word(text, host); at != std::string_view::npos; at = find_word(text, host)) {
    neutral.append(text.substr(0, at)).push_back('\0');
    text.remove_prefix(at + host.size());
  }
  return neutral.append(text);
}

}  // namespace systole::observer
