#include "crmd/admin/mirrors/departure.h"

#include "crmd/admin/machines/mount_points.h"
#include "crmd/admin/mirrors/directory.h"
#include "crmd/admin/mirrors/further_directories.h"
#include "crmd/admin/mirrors/setup.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

std::string copy_of(const std::string& directory) {
  return directory + ".from-mirror";
}

/// Prints the device that is mounted on $0, unless that is no mirror.
constexpr const char* kDeviceScript = R"sh(device=$(findmnt -vno SOURCE -M "$0" | tail -n 1)
case $device in /dev/drbd*) echo "$device" ;; *) echo "$0 is not mounted" >&2; exit 1 ;; esac)sh";

/// The check finds the writers that no list of open files shows. $2 is the cover's mount point.
constexpr const char* kCopyOutScript = R"sh(began=$(date +%s.%N)
cp --archive --preserve=xattr --one-file-system --no-target-directory -- "$0" "$1"
changed=$(find "$0" -xdev -newerct "@$began" -print -quit)
[ -z "$changed" ] || { echo "$changed has changed during the copy; stop its writer" >&2; exit 1; }
[ ! -d "$2" ] || rmdir --ignore-fail-on-non-empty "$2"
sync --file-system "$1")sh";

}  // namespace

base::Result<void> Departure::skip_unchanged() {
  // The time stamps of files can lag behind the clock.
  const auto now = node_.run({{"date", "--date=-0.05 seconds", "+%s.%N"}});
  if (!now) return now.error();
  unchanged_since_ = base::trim(*now);
  return {};
}

base::Result<bool> Departure::is_unchanged(const std::string& directory) const {
  if (unchanged_since_.empty()) return false;
  const auto changed =
      node_.run({{"find", directory, "-xdev", "-path", covered_folder(directory), "-prune", "-o",
                  "-newerct", "@" + unchanged_since_, "-print", "-quit"},
                 "",
                 kCopyTimeout});
  if (!changed) return changed.error();
  return changed->empty();
}

base::Result<void> Departure::copy(const std::string& directory) {
  const auto device = node_.run({{"sh", "-c", kDeviceScript, directory}});
  const auto uuid = device ? node_.run({{"blkid", "--probe", "--match-tag=UUID", "--output=value",
                                         std::string(base::trim(*device))}})
                           : device;
  if (!uuid) return uuid.error();
  uuid_ = base::trim(*uuid);
  // An interrupted command may have left a copy, which is never newer than the mirror.
  auto ready = run_copy(node_, mirror_, {"rm", "-rf", "--one-file-system", copy_of(directory)});
  if (!ready) return ready.error();
  base::Result<void> done = require_unused(node_, directory);
  const auto bytes = done ? size_of(node_, directory) : done.error();
  if (!bytes) return bytes.error();
  if (done = require_free_space(node_, directory + "/..", *bytes); !done) return done;
  copied_.push_back(directory);
  ready = run_copy(node_, mirror_,
                   {"sh", "-ec", kCopyOutScript, directory, copy_of(directory),
                    covered_folder(copy_of(directory))});
  return ready ? done : ready.error();
}

machines::Steps Departure::copying_steps() {
  machines::Steps steps;
  for (const std::string& directory : directories_) {
    const auto discard = [this, directory] {
      std::erase(copied_, directory);
      return node_.execute(
          {{"rm", "-rf", "--one-file-system", copy_of(directory)}, "", kCopyTimeout});
    };
    const auto is_needless = [this, directory]() -> base::Result<bool> {
      const auto mounted = node_.execute({{"sh", "-c", kDeviceScript, directory}});
      return mounted ? is_unchanged(directory) : mounted.error();
    };
    steps.push_back({base::cat("Copying ", directory, " from the mirror to ", node_.name(), "."),
                     is_needless, [this, directory] { return copy(directory); }, discard});
  }
  return steps;
}

base::Result<std::vector<std::string>> Departure::put_copies_in_place() {
  std::vector<std::string> sentences;
  for (const std::string& directory : copied_) {
    const auto present = inspect_directory(node_, directory);
    const auto original = present ? name_for_original(node_, directory) : present.error();
    if (!original) return original.error();
    const auto rename = [this](const std::string& from, const std::string& to) {
      return node_.execute({{"mv", "--no-target-directory", "--", from, to}});
    };
    base::Result<void> done = machines::release_mount_points(node_, {directory});
    if (done && present->has_data) done = rename(directory, *original);
    if (done) done = rename(copy_of(directory), directory);
    if (done) done = node_.execute({{"sync", "--file-system", "--", directory}});
    if (!done)
      return {done.error().code,
              base::cat(done.error().message, "\nThe current data are in ", copy_of(directory))};
    sentences.push_back(base::cat(
        directory, " on ", node_.name(), " has the current data",
        present->has_data ? base::cat(", and ", *original, " has the earlier ones") : "", "."));
  }
  copied_.clear();
  return sentences;
}

base::Result<void> Departure::mark_mirror_as_obsolete() const {
  // A note whose original does not exist stands for a mirror that must be filled again.
  return node_.write({.path = note_path(mirror_), .mode = 0600},
                     base::cat(kNoteHeading, "\n", uuid_, "\n", note_path(".none"), "\n"));
}

}  // namespace systole::crmd::mirrors
