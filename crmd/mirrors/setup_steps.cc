// The steps of build_mirror(). setup.h explains why each can be interrupted.

#include <future>

#include "agents/native/mirror/control/settings.h"
#include "crmd/machines/retry.h"
#include "crmd/mirrors/drbd.h"
#include "crmd/mirrors/resource_file.h"
#include "crmd/mirrors/setup.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

constexpr std::chrono::days kCopyTimeout{7};
/// Prints a checksum of the first 4 MiB of a disk, and of seven more pieces that are $1 MiB apart.
constexpr std::string_view kSampleScript = R"(for i in 0 1 2 3 4 5 6 7; do
  dd if="$0" iflag=direct status=none bs=1M count=$((i ? 1 : 4)) skip=$((i * $1)); done | cksum)";

class MirrorBuilder {
 public:
  MirrorBuilder(const MirrorSetup& setup, machines::Connector& connector, machines::Runner& runner)
      : setup_(setup),
        name_(setup.request.name),
        directory_(setup.request.directory),
        source_(*setup.sides[0].node),
        peer_(*setup.sides[1].node),
        copy_unit_("systole-mirror-" + name_),
        mount_point_("/run/" + copy_unit_),
        connector_(connector),
        runner_(runner) {}

  base::Result<void> fill() {
    base::Result<void> done = require_unused(source_, directory_);
    for (const auto step : {&MirrorBuilder::claim_disks, &MirrorBuilder::create_metadata,
                            &MirrorBuilder::connect_disks, &MirrorBuilder::make_file_system,
                            &MirrorBuilder::copy_data, &MirrorBuilder::keep_original}) {
      if (done) done = (this->*step)();
    }
    return done;
  }

  base::Result<void> hand_over(const std::string& primitive) {
    base::Result<void> done = on_both(&MirrorBuilder::clear_directory);
    if (!done) return done;
    runner_.change("Turning DRBD's fencing on.");
    done = on_both(&MirrorBuilder::turn_fencing_on);
    if (done) done = await_connection(source_, name_);
    if (done && setup_.stage == MirrorSetup::Stage::kEmpty) done = equalize_used_disks();
    if (done) done = on_both(&MirrorBuilder::remove_note);
    // The cluster can then promote at once.
    for (machines::Machine* node : {&source_, &peer_}) {
      if (!done || read_drbd_state(*node, name_).value_or({}).disk != "UpToDate") continue;
      done = node->execute(
          {{"crm_attribute", "--node", node->name(), "--lifetime", "reboot", "--name",
            "master-" + primitive, "--update", std::string(mirror::kPromotionScore)}});
    }
    if (!done || setup_.original.empty()) return done;
    return source_.execute({{"rmdir", "--ignore-fail-on-non-empty", "--", setup_.original}});
  }

 private:
  base::Result<void> on_both(base::Result<void> (MirrorBuilder::*step)(machines::Machine&)) {
    const auto done = (this->*step)(source_);
    return done ? (this->*step)(peer_) : done;
  }

  base::Result<void> claim_disks() {
    runner_.change(base::cat("Writing ", resource_path(name_), " on both nodes."));
    // keep_original() takes a directory that is newer than the note for one that has changed.
    auto done = source_.execute({{"mkdir", "-p", "--", directory_}});
    if (!done) return done;
    done = source_.write({.path = note_path(name_), .mode = 0600},
                         base::cat(kNoteHeading, "\n", setup_.uuid, "\n", setup_.original, "\n"));
    if (done) done = remove_note(peer_);
    return done ? on_both(&MirrorBuilder::write_unfenced_file) : done;
  }

  base::Result<void> write_unfenced_file(machines::Machine& node) {
    return write_resource_file(node, name_, with_fencing(setup_.text, DrbdFencing::kOff));
  }

  /// A job of an interrupted run may still have the device open.
  base::Result<void> tear_down(machines::Machine& node) {
    if (auto loaded = node.execute({{"modprobe", "drbd"}}); !loaded) return loaded;
    return machines::retry(std::chrono::minutes(2), [&] {
      const auto ended = node.attempt(
          {{"sh", "-c", R"(systemctl stop "$0"; umount "$1")", copy_unit_, mount_point_}});
      return ended ? drbdadm(node, name_, {"down"}) : ended.error();
    });
  }

  base::Result<void> create_metadata() {
    runner_.change("Writing DRBD's metadata to both disks.");
    base::Result<void> done = on_both(&MirrorBuilder::tear_down);
    for (const MirrorSide& side : setup_.sides) {
      // The question may have been open for hours, so the disk is looked at again.
      const auto disk = done ? inspect_disk(*side.node, side.disk.path) : done.error();
      done = disk ? require_blank_or_own(*disk, setup_.uuid) : disk.error();
      if (done) done = drbdadm(*side.node, name_, {"create-md", "--force"});
    }
    return done;
  }

  base::Result<void> await_equal_copies() {
    return machines::retry(std::chrono::seconds(30), [this]() -> base::Result<void> {
      const auto state = read_drbd_state(source_, name_);
      if (!state) return state.error();
      if (state->is_in_sync()) return {};
      return {base::Errc::kIo, base::cat("the two copies are not equal (", state->disk, " and ",
                                         state->peer_disk, "); see dmesg on both nodes")};
    });
  }

  base::Result<void> connect_disks() {
    runner_.change("Connecting the disks.");
    base::Result<void> done = bring_up(source_, name_);
    if (done) done = bring_up(peer_, name_);
    if (done) done = await_connection(source_, name_);
    // A file system reads no block that it has not written, so the disks need no first resync.
    if (done) done = drbdadm(source_, name_ + "/0", {"new-current-uuid", "--clear-bitmap"});
    return done ? await_equal_copies() : done;
  }

  base::Result<void> make_file_system() {
    runner_.change(base::cat("Making the ", setup_.request.type, " file system."));
    machines::Job mkfs{mkfs_command(setup_.request.type, setup_.uuid), "", std::chrono::hours(1)};
    mkfs.argv.push_back(device_in(setup_.text));
    base::Result<void> done = drbdadm(source_, name_, {"primary"});
    if (done) done = source_.execute(mkfs);
    if (done) done = source_.execute({{"mkdir", "-p", "--", mount_point_}});
    if (done) done = source_.execute({{"mount", device_in(setup_.text), mount_point_}});
    // Databases take this folder for one of theirs. fsck makes it again when it needs it.
    return done ? source_.execute({{"rm", "-df", "--", mount_point_ + "/lost+found"}}) : done;
  }

  void show_progress(const std::future<base::Result<void>>& copy) {
    const auto is_done = [&] {
      return copy.wait_for(std::chrono::seconds(1)) == std::future_status::ready;
    };
    if (is_done()) return;
    // The first session is busy with the copy.
    const auto observer =
        connector_.connect({0, source_.name(), 1, {{0, setup_.sides[0].address}}});
    cli::Progress progress(true);
    const std::uint64_t total = setup_.sides[0].directory.bytes;
    while (observer && !is_done()) {
      const std::string used =
          (*observer)->run({{"df", "--block-size=1", "--output=used", mount_point_}}).value_or("");
      const auto bytes =
          base::parse_integer<std::uint64_t>(base::trim(used.substr(used.find('\n') + 1)));
      progress.update(
          base::cat("  ", size_text(std::min(bytes.value_or(0), total)), " of ", size_text(total)),
          false);
    }
  }

  base::Result<void> copy_data() {
    runner_.change(base::cat("Copying ", directory_, " from ", source_.name(), "."));
    // As a unit, the copy can be stopped by a later run. --archive alone ignores a failure to keep
    // extended attributes. For other types of unit, an end by SIGTERM counts as success.
    const machines::Job job{
        {"systemd-run", "--quiet", "--wait", "--pipe", "--collect", "--service-type=oneshot",
         "--unit", copy_unit_, "cp", "--archive", "--preserve=xattr", "--no-target-directory", "--",
         directory_, mount_point_},
        "",
        kCopyTimeout};
    auto copy = std::async(std::launch::async, [&] { return source_.execute(job); });
    show_progress(copy);
    base::Result<void> done = copy.get();
    // Unlike umount, sync reports a failed write.
    if (done) done = source_.execute({{"sync", "--file-system", mount_point_}, "", kCopyTimeout});
    if (done) done = source_.execute({{"umount", mount_point_}});
    if (done) done = source_.execute({{"rmdir", mount_point_}});
    // udev opens the device for a moment after a write.
    if (done) {
      done = machines::retry(std::chrono::seconds(30),
                             [this] { return drbdadm(source_, name_, {"secondary"}); });
    }
    return done ? await_equal_copies() : done;
  }

  base::Result<void> keep_original() {
    if (auto unused = require_unused(source_, directory_); !unused) return unused;
    // The note is from just before the copy.
    if (auto same = require_unchanged(source_, directory_, note_path(name_)); !same) return same;
    runner_.change(
        base::cat("Renaming ", directory_, " on ", source_.name(), " to ", setup_.original, "."));
    return replace_with_empty(source_, directory_, setup_.original);
  }

  /// Data below the mount point would be hidden, and could be served by mistake.
  base::Result<void> clear_directory(machines::Machine& node) {
    const auto present = inspect_directory(node, directory_);
    if (!present) return present.error();
    if (!present->has_data) return node.execute({{"mkdir", "-p", "--", directory_}});
    const auto unused = require_unused(node, directory_);
    const auto original = unused ? name_for_original(node, directory_) : unused.error();
    if (!original) return original.error();
    runner_.change(base::cat("Renaming ", directory_, " on ", node.name(), " to ", *original, "."));
    return replace_with_empty(node, directory_, *original);
  }

  base::Result<void> turn_fencing_on(machines::Machine& node) {
    const auto done = write_resource_file(node, name_, with_fencing(setup_.text, DrbdFencing::kOn));
    return done ? bring_up(node, name_) : done;
  }

  /// A verify would report the old contents of the blocks that the file system has not written.
  base::Result<void> equalize_used_disks() {
    const std::uint64_t size = std::min(setup_.sides[0].disk.size, setup_.sides[1].disk.size);
    const auto sample = [&](const MirrorSide& side) {
      return side.node->run(
          {{"sh", "-c", std::string(kSampleScript), side.disk.path, base::cat((size >> 20U) / 8)}});
    };
    const auto first = sample(setup_.sides[0]);
    const auto second = first ? sample(setup_.sides[1]) : first;
    if (!second) return second.error();
    if (*first == *second) return {};
    runner_.change(base::cat("The disks have been used before, so ", peer_.name(),
                             " gets a complete copy while the service runs."));
    return drbdadm(peer_, name_, {"invalidate"});
  }

  /// If the note came back after a power cut, a later run could format a mirror that is in use.
  base::Result<void> remove_note(machines::Machine& node) {
    return node.execute(
        {{"sh", "-ec", R"([ ! -e "$0" ] || { rm "$0"; sync "${0%/*}"; })", note_path(name_)}});
  }

  const MirrorSetup& setup_;
  const std::string& name_;
  const std::string& directory_;
  machines::Machine& source_;
  machines::Machine& peer_;
  std::string copy_unit_;
  std::string mount_point_;
  machines::Connector& connector_;
  machines::Runner& runner_;
};

}  // namespace

base::Result<void> build_mirror(const MirrorSetup& setup, const std::string& primitive,
                                machines::Connector& connector, machines::Runner& runner) {
  if (setup.stage == MirrorSetup::Stage::kInUse) return {};
  MirrorBuilder builder(setup, connector, runner);
  if (setup.stage == MirrorSetup::Stage::kEmpty) {
    if (auto filled = builder.fill(); !filled) return filled;
  }
  return builder.hand_over(primitive);
}

}  // namespace systole::crmd::mirrors
