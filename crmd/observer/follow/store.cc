#include "crmd/observer/follow/store.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <ranges>

#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/disk.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/text/time_text.h"

namespace systole::observer::follow {
namespace {

namespace fs = std::filesystem;

/// What the system derives from files. None of these commands starts or stops anything.
struct Derivation {
  std::string_view sources;
  std::string_view command;
};
constexpr std::array<Derivation, 3> kDerivations = {{
    {"/etc/init.d /etc/systemd /usr/local/lib/systemd", "systemctl daemon-reload"},
    {"/etc/ld.so.conf /etc/ld.so.conf.d /opt /usr/local/lib /usr/local/lib64", "ldconfig"},
    {"/etc/ca-certificates.conf /usr/local/share/ca-certificates", "update-ca-certificates"},
}};

process::UniqueFd create_private(const std::string& path, int flags) {
  return process::UniqueFd(open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | flags, 0600));
}

}  // namespace

base::Result<void> require_room(int fd, std::int64_t bytes) {
  // A full system disk takes the node down. The status warns at a lower level.
  constexpr std::uint64_t kReserve = 512U << 20U;
  struct statvfs space {};
  if (fstatvfs(fd, &space) != 0) return process::system_error("read the free space", errno);
  const std::uint64_t reserve =
      std::min<std::uint64_t>(kReserve, space.f_blocks * space.f_frsize / 10);
  if (space.f_bavail * space.f_frsize >= reserve + static_cast<std::uint64_t>(bytes)) return {};
  return {base::Errc::kNoSpace,
          "the disk is nearly full; old versions in /var/lib/systole/replaced may be deleted"};
}

base::Result<void> copy_content(int from, int to) {
  off_t offset = 0;
  ssize_t sent = 1;
  while (sent > 0) sent = sendfile(to, from, &offset, std::size_t{1} << 26U);
  return sent == 0 ? base::Result<void>() : process::system_error("copy the content", errno);
}

std::string Store::staged_path(std::size_t position) const {
  return base::cat(folder_, "/follow/incoming/", position);
}

base::Result<void> Store::stage(std::size_t position, std::int64_t offset, std::string_view bytes) {
  const std::string path = staged_path(position);
  if (offset == 0) unlink(path.c_str());
  if (bytes.empty()) return {};
  mkdir(std::string(folder_of(path)).c_str(), 0700);
  const process::UniqueFd file = create_private(path, O_APPEND);
  if (!file) return process::system_error("write " + path, errno);
  if (auto room = require_room(file.get(), std::ssize(bytes)); !room) return room;
  if (!process::write_all(file.get(), bytes)) return process::system_error("write " + path, errno);
  return {};
}

base::Result<void> Store::stage_kept(std::size_t position, const Replacement& replacement) {
  const State::Kind kind = replacement.old.state.kind;
  if (kind == State::Kind::kAbsent || kind == State::Kind::kFolder) return stage(position, 0, "");
  const std::string path = base::cat(folder_, "/replaced/", replacement.run, "/", replacement.key);
  if (kind == State::Kind::kLink) return stage(position, 0, read_link(path));
  const process::UniqueFd kept(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  if (!kept) return process::system_error("read " + normal_path(path), errno);
  mkdir(std::string(folder_of(staged_path(position))).c_str(), 0700);
  return copy_content(kept.get(), create_private(staged_path(position), O_TRUNC).get());
}

process::UniqueFd Store::open_staged(std::size_t position) const {
  mkdir(std::string(folder_of(staged_path(position))).c_str(), 0700);
  return process::UniqueFd(
      open(staged_path(position).c_str(), O_RDONLY | O_CREAT | O_CLOEXEC, 0600));
}

void Store::clear_staged() const {
  std::error_code ignored;
  fs::remove_all(folder_of(staged_path(0)), ignored);
}

const std::string& Store::run_name() {
  if (run_.name.empty()) {
    run_.name = text::utc_text(
        std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now()));
  }
  return run_.name;
}

base::Result<std::string> Store::place_for(const std::string& key) {
  const std::string top = folder_ + "/replaced";
  mkdir(top.c_str(), 0700);
  const auto place = [&] { return normal_path(base::cat(top, "/", run_name(), "/", key)); };
  // A key can change twice before the run ends.
  for (struct stat status{}; lstat(place().c_str(), &status) == 0 || errno == ENOTDIR;)
    run_.name.clear();
  std::string path = top;
  for (const fs::path& part : fs::path(place()).parent_path().lexically_relative(top)) {
    unflushed_.insert(path);
    path += "/" + part.string();
    // A kept link must not lead a later version elsewhere.
    struct stat status {};
    if (mkdir(path.c_str(), 0700) != 0 &&
        (lstat(path.c_str(), &status) != 0 || !S_ISDIR(status.st_mode)))
      return process::system_error("create " + path, errno);
  }
  unflushed_.insert(path);
  return place();
}

base::Result<void> Store::keep_file(const std::string& key, int folder, const std::string& name) {
  const auto place = place_for(key);
  if (!place) return place.error();
  struct stat status {};
  if (fstatat(folder, name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0)
    return process::system_error("keep the old version", errno);
  if (S_ISLNK(status.st_mode)) {
    const std::string target = read_link(base::cat("/proc/self/fd/", folder, "/", name));
    if (symlink(target.c_str(), place->c_str()) == 0) return {};
    return process::system_error("write " + *place, errno);
  }
  const process::UniqueFd old(
      openat(folder, name.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY));
  const process::UniqueFd copy = old ? create_private(*place, O_EXCL) : process::UniqueFd();
  if (!copy) return process::system_error("write " + *place, errno);
  base::Result<void> done = require_room(copy.get(), status.st_size);
  if (done) done = copy_content(old.get(), copy.get());
  if (!done) unlink(place->c_str());
  unflushed_.insert(*place);
  return done;
}

base::Result<void> Store::keep_entry(const std::string& key, std::string_view content) {
  const auto place = place_for(key);
  return place ? process::create_file(*place, content, {.mode = 0600, .sync = true})
               : place.error();
}

void Store::flush() {
  for (const std::string& path : std::exchange(unflushed_, {})) {
    if (const process::UniqueFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC)); file.get() >= 0)
      fsync(file.get());
  }
}

void Store::prune(std::chrono::system_clock::time_point now, std::int64_t most_bytes) {
  constexpr std::size_t kSparedRuns = 5;
  const auto name_before = [&](std::chrono::days age) {
    return text::utc_text(std::chrono::floor<std::chrono::milliseconds>(now - age));
  };
  const std::string expired = name_before(std::chrono::days(90));
  const std::string recent = name_before(std::chrono::days(3));
  const std::map<std::string, std::int64_t> sizes = ledger_.run_sizes();
  std::int64_t total = std::ranges::fold_left(sizes | std::views::values, 0L, std::plus());
  const std::size_t candidates = sizes.size() - std::min(sizes.size(), kSparedRuns);
  for (const auto& [run, size] : sizes | std::views::take(candidates)) {
    if (run >= (total > most_bytes ? recent : expired)) return;
    std::error_code error;
    // A damaged ledger must not name another folder.
    if (run.starts_with('2') && !run.contains('/'))
      fs::remove_all(base::cat(folder_, "/replaced/", run), error);
    if (error) continue;
    ledger_.erase_run(run);
    total -= size;
  }
}

std::int64_t Store::allowance() const {
  std::error_code ignored;
  return static_cast<std::int64_t>(fs::space(folder_, ignored).capacity / 20);
}

void Store::note(const Installation& done, const std::string& run) {
  Version old = done.present.version;
  // A restore replaces a state that it has only looked at, and a stored version needs an id.
  if (old.id == 0 && old.state.exists()) old.id = 1;
  ledger_.add_replacement({run, done.key, old, done.source, !done.version.state.exists()});
  if (run_.first_key.empty() || run_.first_key == folder_of(done.key)) run_.first_key = done.key;
  run_.sources.insert(done.source);
  for (const Derivation& each : kDerivations) {
    if (lies_in_any(done.key, each.sources)) run_.refreshes.emplace(each.command);
  }
  ++run_.count;
}

}  // namespace systole::observer::follow
