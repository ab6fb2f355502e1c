#include "crmd/observer/follow/node_tree.h"

#include <fcntl.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <ranges>

#include "crmd/observer/follow/core/scope.h"
#include "crmd/observer/follow/installer.h"
#include "crmd/observer/jobs/core/job_files.h"
#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/contents.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::observer::follow {
namespace {

using enum Version::Flag;

constexpr std::uint32_t kDeepEvents = IN_CREATE | IN_DELETE | IN_MOVED_FROM | IN_MOVED_TO;
constexpr std::uint32_t kWatchedEvents = kDeepEvents | IN_MODIFY | IN_CLOSE_WRITE | IN_ATTRIB;
constexpr int kReadFlags = O_RDONLY | O_NONBLOCK | O_NOCTTY;
/// A package's script usually runs within this time after the package was unpacked. dpkg's log has
/// the exact time, but only for a month or two.
constexpr UnixTime kInstallationTime = 180;

std::string through_descriptor(const process::UniqueFd& fd) {
  return base::cat("/proc/self/fd/", fd.get());
}

/// A host may be called "web" or "mail", and programs are full of such words. In JSON, a program
/// records where it has made something more often than a person sets a name.
bool may_name_host(const std::string& path) {
  if (path.ends_with(".json")) return false;
  return lies_in_any(path, "/etc /usr/local/etc") ||
         std::ranges::any_of(base::split(".cfg .conf .env .ini .toml .yaml .yml", " "),
                             [&](std::string_view ending) { return path.ends_with(ending); });
}

/// `--mirror` renames a directory on each node before the cluster knows its mount.
bool has_moved_to_mirror(std::string path) {
  for (; path != "/"; path = folder_of(path)) {
    if (access((path + ".before-mirror").c_str(), F_OK) == 0) return true;
  }
  return false;
}

}  // namespace

NodeTree::NodeTree(Packages& packages, Store& store)
    : packages_(packages), store_(store), events_(inotify_init1(IN_CLOEXEC | IN_NONBLOCK)) {}

void NodeTree::forget_mounts() {
  disk_.reset();
}

Disk& NodeTree::disk() {
  if (!disk_) volumes_ = disk_.emplace(surroundings_.cluster_mounts).own_mounts();
  return *disk_;
}

std::string NodeTree::volume_of(const std::string& path) {
  disk();
  std::string volume;
  for (const std::string& each : volumes_) {
    if (lies_in(path, each) && each.size() > volume.size()) volume = each;
  }
  return volume;
}

std::vector<std::string> NodeTree::read_tables_again() {
  TableTexts texts{read_text("/etc/passwd"), read_text("/etc/group"),
                   read_text(std::string(kShadowFile)), read_text(std::string(kHostsFile))};
  if (texts == texts_) return {};
  texts_ = std::move(texts);
  std::vector<std::string> own_names;
  for (const auto& node : surroundings_.node_words) {
    for (const std::string& word : node.second) {
      if (!base::is_digit(word.front())) own_names.push_back(word);
    }
  }
  const Tables before = std::exchange(tables_, read_tables(texts_, own_names));
  owners_ = Owners(tables_);
  std::vector<std::pair<std::string, std::string>> changed;
  std::ranges::set_symmetric_difference(before.entries, tables_.entries,
                                        std::back_inserter(changed));
  return changed | std::views::keys | std::ranges::to<std::vector>();
}

bool NodeTree::read_events(Recorder& recorder) {
  bool is_complete = true;
  bool has_new_tables = false;
  alignas(inotify_event) std::array<char, 16384> buffer;
  for (ssize_t size = 0; (size = ::read(events_.get(), buffer.data(), buffer.size())) > 0;) {
    for (ssize_t at = 0; at < size;) {
      const auto& event = *reinterpret_cast<const inotify_event*>(buffer.data() + at);
      at += static_cast<ssize_t>(sizeof event + event.len);
      is_complete = is_complete && (event.mask & IN_Q_OVERFLOW) == 0;
      if ((event.mask & IN_IGNORED) != 0) watched_.erase(event.wd);
      const auto folder = watched_.find(event.wd);
      if (folder == watched_.end() || event.len == 0) continue;
      const std::string path = base::cat(folder->second, "/", event.name);
      has_new_tables = has_new_tables || classify(path) == PathClass::kTable;
      recorder.notice(path, (event.mask & IN_ISDIR) != 0 && (event.mask & kDeepEvents) != 0);
    }
  }
  if (has_new_tables) changed_entries_.append_range(read_tables_again());
  for (const std::string& key : std::exchange(changed_entries_, {})) recorder.notice(key, false);
  return is_complete;
}

std::vector<std::string> NodeTree::list(const std::string& key) {
  std::vector<std::string> keys;
  if (key.empty()) {
    lacks_watches_ = false;
    changed_entries_.append_range(read_tables_again());
    keys.append_range(std::views::keys(tables_.entries));
  } else if (!key.starts_with('/') || disk().place_of(key) != Disk::Place::kOwn) {
    return keys;
  }
  const process::UniqueFd folder =
      open_without_links(key.empty() ? "/" : key, O_PATH | O_DIRECTORY);
  if (!folder) return keys;
  const std::string opened = through_descriptor(folder);
  const int watch =
      inotify_add_watch(events_.get(), opened.c_str(), kWatchedEvents | IN_EXCL_UNLINK);
  lacks_watches_ = lacks_watches_ || watch < 0;
  if (watch >= 0) watched_[watch] = key;
  for (const std::string& each : list_folder(opened, kMostKeys + 1))
    keys.push_back(key + each.substr(opened.size()));
  return keys;
}

std::optional<std::string> NodeTree::stamp(const std::string& key) {
  if (!key.starts_with('/')) {
    if (!(key.starts_with("host:") ? tables_.has_hosts : tables_.has_accounts)) return std::nullopt;
    const auto entry = tables_.entries.find(key);
    return entry == tables_.entries.end() ? "" : digest_of(entry->second);
  }
  if (disk().place_of(key) != Disk::Place::kOwn) return std::nullopt;
  const process::UniqueFd file = open_without_links(key, O_PATH | O_NOFOLLOW);
  struct stat status {};
  if (!file) return means_absence(errno) ? std::optional<std::string>("") : std::nullopt;
  if (fstat(file.get(), &status) != 0) return std::nullopt;
  if (!S_ISDIR(status.st_mode)) return stamp_of(status);
  return stamp_of(status) + owners_.attributes_of(open_without_links(key, kReadFlags).get());
}

bool NodeTree::create_folder(const std::string& path, const std::string& owner) {
  if (stamp(path) != "") return false;
  const std::string above(folder_of(path));
  const std::string name(name_of(path));
  if (above != "/") create_folder(above, "root:root");
  const process::UniqueFd folder = open_without_links(above, O_RDONLY | O_DIRECTORY);
  if (mkdirat(folder.get(), name.c_str(), 0700) != 0) return false;
  const State state{State::Kind::kFolder, "", owner.empty() ? "root:root" : owner,
                    owner.empty() || owner == "root:root" ? 0755U : 0750U};
  const process::UniqueFd made = open_without_links(path, O_RDONLY | O_DIRECTORY);
  if (made && owners_.apply(state, folder.get(), name, made.get())) return true;
  unlinkat(folder.get(), name.c_str(), AT_REMOVEDIR);
  return false;
}

bool NodeTree::is_data(const std::string& key) {
  return !lies_in(key, "/etc") &&
         (recent_writes_.contains(key) || surroundings_.data.contains(key));
}

std::vector<std::string> NodeTree::package_paths(const std::string& key) {
  const auto entry_of = [&](std::string_view root) {
    return key.substr(0, key.find('/', root.size() + 1));
  };
  for (const std::string_view root : kRootsSharedWithPackages) {
    // Looking each file of a large application up would take minutes.
    if (lies_in(key, root)) return {entry_of(root)};
    // Such a folder is missing without the package, and must not be copied then.
    if (lies_in(root, key) && key.size() > std::string_view("/usr").size()) return {key};
  }
  if (!lies_in(key, "/etc")) return {};
  const std::string top = entry_of("/etc");
  std::vector<std::string> paths = {key};
  // A link to a file that the other node lacks can keep a server from starting there.
  if (const Disk::Resolved real = disk().resolve(key); !real.links.empty())
    paths.push_back(real.path);
  if (!is_machine_entry(name_of(top))) paths.push_back(top);
  return paths;
}

void NodeTree::describe_package(const std::string& key, const std::string& md5, UnixTime changed,
                                Version& version) {
  for (const std::string& path : package_paths(key)) {
    version.package = packages_.package_of(path);
    if (version.package.empty()) continue;
    if (path == key) version.flags |= kOwned;
    break;
  }
  if (version.package.empty() && folder_of(key) == "/etc" && changed <= packages_.last_change())
    version.package = packages_.maker_of(key, changed, kInstallationTime);
  const auto package = packages_.find(version.package);
  if (!package || !version.state.exists()) return;
  const bool is_shipped = version.has(kOwned) && packages_.package_of(key, "another").empty();
  const bool is_default = is_shipped
                              ? !md5.empty() && !packages_.package_of(key, md5).empty()
                              : (version.has(kOwned) && version.state.kind != State::Kind::kFile) ||
                                    packages_.was_configuring(version.package, changed) ||
                                    (changed >= package->installed - kInstallationTime &&
                                     changed <= std::min(package->installed + kInstallationTime,
                                                         packages_.last_change()));
  if (is_default) version.flags |= kDefault;
}

void NodeTree::describe_text(const std::string& key, const std::string& text,
                             Version& version) const {
  std::vector<std::string> named;
  std::string neutral;
  for (const auto& [node, words] : surroundings_.node_words) {
    for (const std::string& word : words) {
      const bool is_address = base::is_digit(word.front()) || word.contains(':');
      if (!text.contains(word) || (!is_address && !may_name_host(key))) continue;
      if (mentions(text, word) && !std::ranges::contains(named, node)) named.push_back(node);
      if (node == surroundings_.node)
        neutral = without_host_name(neutral.empty() ? text : neutral, word);
    }
  }
  version.named_nodes = base::join(named, " ");
  if (!neutral.empty() && neutral != text) version.neutral = digest_of(neutral);
}

std::optional<Entry> NodeTree::look_at_entry(const std::string& key) {
  const std::optional<std::string> digest = stamp(key);
  if (!digest || digest->empty()) return digest ? std::optional(Entry()) : std::nullopt;
  const std::string& content = tables_.entries[key];
  return Entry{{.state = {State::Kind::kEntry, *digest},
                .size = std::ssize(content),
                .neutral = key.starts_with("user:") ? digest_of(without_hash(content)) : ""},
               *digest};
}

std::optional<Entry> NodeTree::look_at_path(const std::string& key) {
  const std::optional<std::string> before = stamp(key);
  if (!before) return std::nullopt;
  Entry entry{{}, *before, volume_of(key)};
  Version& version = entry.version;
  if (before->empty()) {
    if (has_moved_to_mirror(key)) version.flags |= kOlder;
    describe_package(key, "", 0, version);
    return entry;
  }
  const process::UniqueFd handle = open_without_links(key, O_PATH | O_NOFOLLOW);
  struct stat status {};
  if (fstat(handle.get(), &status) != 0 || stamp_of(status).empty()) return std::nullopt;
  State& state = version.state;
  state = {State::Kind::kFolder, "", owners_.owner_of(status), status.st_mode & 07777U};
  version.system_owner = describe_system_owner(tables_, state.owner);
  std::string content;
  if (S_ISLNK(status.st_mode)) {
    content = read(key, 0, PATH_MAX).value_or("");
    state = {State::Kind::kLink, digest_of(content), state.owner};
  } else {
    const process::UniqueFd file(open(through_descriptor(handle).c_str(), kReadFlags | O_CLOEXEC));
    const auto digest = S_ISREG(status.st_mode)
                            ? digest_of_file(file.get(), status.st_size, content)
                            : std::string();
    if (!digest) return std::nullopt;
    if (S_ISREG(status.st_mode)) state.kind = State::Kind::kFile;
    state.digest = *digest;
    state.attributes = owners_.attributes_of(file.get());
  }
  if (state.kind != State::Kind::kFolder) {
    version.size = status.st_size;
    version.modified = status.st_mtime;
  }
  if (names_processor(key) ||
      (state.kind == State::Kind::kLink ? names_processor(content)
                                        : content.starts_with(kMachineCodeMark)))
    version.flags |= kMachineCode;
  const bool is_whole = state.kind == State::Kind::kFile && std::ssize(content) == status.st_size;
  if (is_whole && !content.contains('\0')) describe_text(key, content, version);
  if (state.kind != State::Kind::kFolder && is_job_file(key) &&
      (!is_whole || has_ungated_job(key, content)))
    version.flags |= kJob;
  describe_package(key, is_whole && lies_in(key, "/etc") ? base::md5_hex(content) : "",
                   status.st_ctime, version);
  // A write during the reading has an event of its own.
  return stamp(key) == before ? std::optional(entry) : std::nullopt;
}

std::vector<std::optional<Entry>> NodeTree::look(std::span<const std::string> keys) {
  std::vector<std::string> paths;
  for (const std::string& key : keys) paths.append_range(package_paths(key));
  packages_.refresh();
  packages_.look_up(paths);
  std::vector<std::optional<Entry>> entries;
  for (const std::string& key : keys)
    entries.push_back(key.starts_with('/') ? look_at_path(key) : look_at_entry(key));
  return entries;
}

base::Result<std::string> NodeTree::read(const std::string& key, std::int64_t offset,
                                         std::size_t most) {
  const auto part = [&](std::string_view all) {
    return std::string(all.substr(std::min(all.size(), static_cast<std::size_t>(offset)), most));
  };
  if (const auto entry = tables_.entries.find(key); entry != tables_.entries.end())
    return part(entry->second);
  if (!key.starts_with('/')) return {base::Errc::kNotFound, "there is no such entry"};
  const process::UniqueFd handle = open_without_links(key, O_PATH | O_NOFOLLOW);
  struct stat status {};
  if (!handle || fstat(handle.get(), &status) != 0)
    return process::system_error("read " + key, errno);
  std::string bytes(S_ISLNK(status.st_mode) ? PATH_MAX : most, '\0');
  ssize_t size = -1;
  if (S_ISLNK(status.st_mode)) size = readlinkat(handle.get(), "", bytes.data(), bytes.size());
  if (S_ISREG(status.st_mode)) {
    const process::UniqueFd file(open(through_descriptor(handle).c_str(), kReadFlags | O_CLOEXEC));
    size = pread(file.get(), bytes.data(), bytes.size(), offset);
  }
  if (size < 0) return process::system_error("read " + key, errno);
  bytes.resize(static_cast<std::size_t>(size));
  return S_ISLNK(status.st_mode) ? part(bytes) : bytes;
}

base::Result<void> NodeTree::stage(std::size_t position, std::int64_t offset,
                                   std::string_view bytes) {
  return store_.stage(position, offset, bytes);
}

void NodeTree::install(std::span<Installation> installations) {
  const auto read_again = [this] { changed_entries_.append_range(read_tables_again()); };
  read_again();
  Installer({*this, store_, tables_, owners_, read_again}).run(installations);
  for (Installation& each : installations) {
    if (each.key.starts_with('/')) each.present.volume = volume_of(each.key);
  }
}

}  // namespace systole::observer::follow
