// The steps that make a mirror. setup.h explains why each can be interrupted.

#include <future>
#include <memory>

#include "agents/native/mirror/control/settings.h"
#include "crmd/admin/machines/mount_points.h"
#include "crmd/admin/machines/retry.h"
#include "crmd/admin/mirrors/drbd.h"
#include "crmd/admin/mirrors/further_directories.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "crmd/admin/mirrors/setup.h"
#include "lib/base/strings.h"
#include "lib/model/progress_text.h"

namespace systole::crmd::mirrors {
namespace {

/// The defaults of a new mkfs.xfs need a new kernel, which the standby may not have. xfsprogs comes
/// with the settings for each long-term kernel, so this adds the oldest ones from Debian 12's on.
/// xfsprogs 6.1 cannot read its own file, and older releases have none; their defaults suit.
base::Result<void> limit_xfs_features(machines::Machine& node, machines::Job& mkfs) {
  for (const std::string_view kernel : {"6.1", "6.6", "6.12"}) {
    machines::Job limited = mkfs;
    limited.argv.insert(
        limited.argv.begin() + 1,
        {"-c", base::cat("options=/usr/share/xfsprogs/mkfs/lts_", kernel, ".conf")});
    machines::Job dry_run = limited;
    dry_run.argv.insert(dry_run.argv.begin() + 1, "-N");
    const auto tried = node.attempt(dry_run);
    if (!tried) return tried.error();
    if (tried->code != 0) continue;
    mkfs = std::move(limited);
    break;
  }
  return {};
}

/// Prints a checksum of the first 4 MiB of a disk, and of seven more pieces that are $1 MiB apart.
constexpr std::string_view kSampleScript = R"(for i in 0 1 2 3 4 5 6 7; do
  dd if="$0" iflag=direct status=none bs=1M count=$((i ? 1 : 4)) skip=$((i * $1)); done | cksum)";

class MirrorBuilder : public std::enable_shared_from_this<MirrorBuilder> {
 public:
  MirrorBuilder(MirrorSetup setup, std::string primitive, machines::Connector& connector)
      : setup_(std::move(setup)),
        name_(setup_.request.name),
        directory_(setup_.request.directory),
        directories_(setup_.request.directories()),
        source_(*setup_.sides[0].node),
        peer_(*setup_.sides[1].node),
        copy_unit_(copy_unit(name_)),
        mount_point_("/run/" + copy_unit_),
        primitive_(std::move(primitive)),
        connector_(connector) {}

  /// Taking the first step back also undoes the next four.
  machines::Steps filling() {
    machines::Steps steps = {
        step(base::cat("Writing ", resource_path(name_), " on both nodes."),
             &MirrorBuilder::claim_disks, &MirrorBuilder::release_disks),
        step("Writing DRBD's metadata to both disks.", &MirrorBuilder::create_metadata),
        step("Connecting the disks.", &MirrorBuilder::connect_disks),
        step(base::cat("Making the ", setup_.request.type, " file system."),
             &MirrorBuilder::make_file_system),
        step(
            base::cat("Copying ", base::join(directories_, " and "), " from ", source_.name(), "."),
            &MirrorBuilder::copy_data),
        step(base::cat("Renaming ", directory_, " on ", source_.name(), " to ", setup_.original,
                       "."),
             &MirrorBuilder::keep_original, &MirrorBuilder::return_original)};
    // The service must not start on the empty directory.
    steps.back().protects_earlier_steps = true;
    return steps;
  }

  machines::Steps taking_back() {
    machines::Steps steps = {
        step("Taking the existing copies back.", &MirrorBuilder::claim_copies)};
    steps.back().take_back = nullptr;
    return steps;
  }

  machines::Steps handing_over() {
    machines::Steps steps;
    for (machines::Machine* node : {&source_, &peer_}) {
      for (const std::string& directory : directories_) steps.push_back(clearing(*node, directory));
    }
    // The directories of a mirror that is taken back stay until they are known to be the right
    // ones.
    steps.insert(setup_.stage == MirrorSetup::Stage::kEmpty ? steps.end() : steps.begin(),
                 step("Turning DRBD's fencing on.", &MirrorBuilder::connect_with_fencing));
    if (setup_.stage == MirrorSetup::Stage::kEmpty) {
      steps.push_back(step(base::cat("The disks have been used before, so ", peer_.name(),
                                     " gets a complete copy while the service runs."),
                           &MirrorBuilder::copy_whole_disk));
      steps.back().is_done = [self = shared_from_this()] { return self->are_samples_equal(); };
    }
    steps.push_back(step("Handing the mirror over to the cluster.", &MirrorBuilder::hand_over,
                         &MirrorBuilder::take_from_cluster));
    // The data are in the mirror, and the service cannot run without it.
    if (setup_.stage != MirrorSetup::Stage::kEmpty) {
      for (machines::Step& each : steps) each.take_back = nullptr;
    }
    return steps;
  }

 private:
  using Action = base::Result<void> (MirrorBuilder::*)();

  machines::Step step(std::string description, Action run, Action take_back = nullptr) {
    const auto self = shared_from_this();
    return {.description = std::move(description),
            .run = [self, run] { return ((*self).*run)(); },
            .take_back =
                [self, take_back] {
                  return take_back == nullptr ? base::Result<void>() : ((*self).*take_back)();
                }};
  }

  machines::Step clearing(machines::Machine& node, const std::string& directory) {
    const auto self = shared_from_this();
    const auto is_empty = [&node, directory]() -> base::Result<bool> {
      const auto present = inspect_directory(node, directory);
      if (!present) return present.error();
      return !present->has_data;
    };
    return {base::cat("Renaming ", directory, " on ", node.name(), "."), is_empty,
            [self, &node, directory] { return self->clear_directory(node, directory); },
            [self, &node, directory] { return self->return_directory(node, directory); }};
  }

  base::Result<void> connect_with_fencing() {
    base::Result<void> done = on_both(&MirrorBuilder::turn_fencing_on);
    if (done) done = await_connection(source_, name_);
    if (!done || setup_.stage == MirrorSetup::Stage::kEmpty) return done;
    for (machines::Machine* node : {&source_, &peer_}) {
      if (read_drbd_state(*node, name_).value_or({}).disk != "UpToDate") continue;
      done = require_requested_directories(*node, setup_.request, device_in(setup_.text));
      // The next command may be one for another service.
      if (!done) static_cast<void>(on_both(&MirrorBuilder::tear_down));
      break;
    }
    return done;
  }

  machines::Job score_job(const machines::Machine& node,
                          const std::vector<std::string>& words) const {
    machines::Job job{{"crm_attribute", "--node", node.name(), "--lifetime", "reboot", "--name",
                       "master-" + primitive_}};
    job.argv.insert(job.argv.end(), words.begin(), words.end());
    return job;
  }

  base::Result<void> hand_over() {
    base::Result<void> done = on_both(&MirrorBuilder::remove_note);
    // The cluster can then promote at once.
    for (machines::Machine* node : {&source_, &peer_}) {
      if (!done || read_drbd_state(*node, name_).value_or({}).disk != "UpToDate") continue;
      done = node->execute(score_job(*node, {"--update", std::string(mirror::kPromotionScore)}));
    }
    if (!done || setup_.original.empty()) return done;
    return source_.execute({{"rmdir", "--ignore-fail-on-non-empty", "--", setup_.original}});
  }

  base::Result<void> take_from_cluster() {
    base::Result<void> done;
    for (machines::Machine* node : {&source_, &peer_}) {
      if (done) done = machines::release_mount_points(*node, directories_);
      if (done) done = node->execute(score_job(*node, {"--delete"}));
    }
    return done;
  }

  base::Result<void> write_note() {
    return source_.write({.path = note_path(name_), .mode = 0600},
                         base::cat(kNoteHeading, "\n", setup_.uuid, "\n", setup_.original, "\n"));
  }

  /// `mv` replaces only an empty directory.
  base::Result<void> return_directory(machines::Machine& node, const std::string& directory) {
    const auto original = originals_.find({&node, directory});
    if (original == originals_.end()) return {};
    const auto found = node.list(original->second, machines::Depth::kItself);
    if (!found) return found.error();
    if (found->empty()) return {};
    base::Result<void> moved = machines::release_mount_points(node, {directory});
    if (moved)
      moved = node.execute({{"mv", "--no-target-directory", "--", original->second, directory}});
    return moved ? node.execute({{"sync", "--file-system", "--", directory}}) : moved;
  }

  /// Without the note, a later run would prefer the mirror to the data that the service writes from
  /// now on.
  base::Result<void> return_original() {
    if (!originals_.contains({&source_, directory_})) return {};
    originals_[{&source_, directory_}] = setup_.original;
    const base::Result<void> done = write_note();
    return done ? return_directory(source_, directory_) : done;
  }

  /// The note goes last, so that a later run formats whatever a failure leaves behind.
  base::Result<void> release_disks() {
    // What an earlier run has left on the disks needs its note.
    if (!has_written_disks_ && !setup_.is_text_new) return {};
    base::Result<void> done =
        has_written_disks_ ? on_both(&MirrorBuilder::tear_down) : base::Result<void>();
    for (const MirrorSide& side : setup_.sides) {
      if (done && has_written_disks_) done = wipe_own_signatures(side);
    }
    for (const MirrorSide& side : setup_.sides) {
      if (done && setup_.is_text_new) done = forget_disk(*side.node);
      if (done && setup_.is_text_new)
        done = side.node->execute({{"rm", "-f", "--", resource_path(name_)}});
    }
    return done ? remove_note(source_) : done;
  }

  base::Result<void> wipe_own_signatures(const MirrorSide& side) const {
    const auto disk = inspect_disk(*side.node, name_, side.disk.path);
    const auto is_own = disk ? require_blank_or_own(*disk, setup_.uuid) : disk.error();
    return is_own ? side.node->execute({{"wipefs", "--all", "--", side.disk.path}}) : is_own;
  }

  base::Result<void> on_both(base::Result<void> (MirrorBuilder::*work)(machines::Machine&)) {
    const auto done = (this->*work)(source_);
    return done ? (this->*work)(peer_) : done;
  }

  base::Result<void> claim_disks() {
    base::Result<void> done = machines::release_mount_points(source_, directories_);
    for (const std::string& directory : directories_) {
      if (done) done = require_unused(source_, directory);
      // keep_original() takes a directory that is newer than the note for one that has changed.
      if (done) done = source_.execute({{"mkdir", "-p", "--", directory}});
    }
    if (done) done = write_note();
    if (done) done = remove_note(peer_);
    if (done && setup_.is_text_new) done = on_both(&MirrorBuilder::forget_disk);
    return done ? on_both(&MirrorBuilder::write_unfenced_file) : done;
  }

  /// An earlier mirror may have had the same name.
  base::Result<void> forget_disk(machines::Machine& node) {
    return node.execute(
        {{"rm", "-f", "--", mirror::uuid_path(name_), mirror::disk_record_path(name_)}});
  }

  base::Result<void> claim_copy(const MirrorSide& side) {
    machines::Machine& node = *side.node;
    // The question may have been open for hours.
    const auto disk = inspect_disk(node, name_, side.disk.path);
    if (!disk) return disk.error();
    if (disk->facts.file_system != side.disk.facts.file_system)
      return {base::Errc::kUnsafe, base::cat(disk->title, " has changed meanwhile")};
    const bool is_new = setup_.has_one_copy && &node == &peer_;
    base::Result<void> done = is_new ? require_blank(*disk) : base::Result<void>();
    if (done) done = write_resource_file(node, name_, setup_.text);
    if (!done || (side.disk.facts.is_proven && !is_new)) return done;
    return is_new ? create_copy(node, name_, side.disk.path)
                  : tell_about_disk(node, {"claim", name_, side.disk.path});
  }

  base::Result<void> claim_copies() {
    base::Result<void> done;
    if (setup_.is_text_new) done = on_both(&MirrorBuilder::forget_disk);
    if (done) done = claim_copy(setup_.sides[0]);
    return done ? claim_copy(setup_.sides[1]) : done;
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
    base::Result<void> done = on_both(&MirrorBuilder::tear_down);
    for (const MirrorSide& side : setup_.sides) {
      // The question may have been open for hours, so the disk is looked at again.
      const auto disk = done ? inspect_disk(*side.node, name_, side.disk.path) : done.error();
      done = disk ? require_blank_or_own(*disk, setup_.uuid) : disk.error();
      has_written_disks_ = has_written_disks_ || done.ok();
      if (done) done = create_copy(*side.node, name_, side.disk.path);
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
    base::Result<void> done = bring_up(source_, name_);
    if (done) done = bring_up(peer_, name_);
    if (done) done = await_connection(source_, name_);
    // At the end of its handshake, the peer announces that it is inconsistent. If that came after
    // the next command, the source would keep believing it.
    if (done) done = await_connection(peer_, name_);
    // A file system reads no block that it has not written, so the disks need no first resync.
    if (done) done = drbdadm(source_, name_ + "/0", {"new-current-uuid", "--clear-bitmap"});
    return done ? await_equal_copies() : done;
  }

  base::Result<void> make_file_system() {
    machines::Job mkfs{mkfs_command(setup_.request, setup_.uuid), "", std::chrono::hours(1)};
    mkfs.argv.push_back(device_in(setup_.text));
    base::Result<void> done = drbdadm(source_, name_, {"primary"});
    if (done && setup_.request.type == "xfs") done = limit_xfs_features(source_, mkfs);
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
    const std::uint64_t total = setup_.sides[0].total().bytes;
    const auto begun = std::chrono::steady_clock::now();
    while (observer && !is_done()) {
      const std::string used =
          (*observer)->run({{"df", "--block-size=1", "--output=used", mount_point_}}).value_or("");
      const auto bytes =
          base::parse_integer<std::uint64_t>(base::trim(used.substr(used.find('\n') + 1)));
      const std::uint64_t copied = std::min(bytes.value_or(0), total);
      const auto seconds = (std::chrono::steady_clock::now() - begun) / std::chrono::seconds(1);
      const std::int64_t rate = static_cast<std::int64_t>(copied >> 10U) / seconds + 1;
      const std::int64_t left = static_cast<std::int64_t>((total - copied) >> 10U) / rate;
      progress.update(base::cat("  ", size_text(copied), " of ", size_text(total), ", ",
                                model::progress_text(rate, left)),
                      false);
    }
  }

  base::Result<void> copy_directories() {
    for (const std::string& directory : directories_) {
      const bool is_first = directory == directory_;
      const auto made =
          is_first
              ? base::Result<void>()
              : source_.execute({{"mkdir", "-p", "-m", "700", "--", covered_folder(mount_point_)}});
      // --archive alone ignores a failure to keep extended attributes.
      const auto copied =
          made
              ? run_copy(source_, name_,
                         {"cp", "--archive", "--preserve=xattr", "--no-target-directory", "--",
                          directory, is_first ? mount_point_ : folder_for(mount_point_, directory)})
              : made.error();
      if (!copied) return copied.error();
    }
    return {};
  }

  base::Result<void> copy_data() {
    auto copy = std::async(std::launch::async, [this] { return copy_directories(); });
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
    for (const std::string& directory : directories_) {
      if (auto unused = require_unused(source_, directory); !unused) return unused;
      // The note is from just before the copy.
      if (auto same = require_unchanged(source_, directory, note_path(name_)); !same) return same;
    }
    originals_[{&source_, directory_}] = setup_.original;
    return replace_with_empty(source_, directory_, setup_.original);
  }

  /// Data below the mount point would be hidden, and could be served by mistake.
  base::Result<void> clear_directory(machines::Machine& node, const std::string& directory) {
    const auto unused = require_unused(node, directory);
    const auto original = unused ? name_for_original(node, directory) : unused.error();
    if (!original) return original.error();
    originals_[{&node, directory}] = *original;
    return replace_with_empty(node, directory, *original);
  }

  base::Result<void> turn_fencing_on(machines::Machine& node) {
    machines::Job make{{"mkdir", "-p", "--"}};
    make.argv.insert(make.argv.end(), directories_.begin(), directories_.end());
    auto done = node.execute(make);
    if (done) done = write_resource_file(node, name_, with_fencing(setup_.text, DrbdFencing::kOn));
    return done ? bring_up(node, name_) : done;
  }

  /// A verify would report the old contents of the blocks that the file system has not written.
  base::Result<bool> are_samples_equal() const {
    const std::uint64_t size = std::min(setup_.sides[0].disk.size, setup_.sides[1].disk.size);
    const auto sample = [&](const MirrorSide& side) {
      return side.node->run(
          {{"sh", "-c", std::string(kSampleScript), side.disk.path, base::cat((size >> 20U) / 8)}});
    };
    const auto first = sample(setup_.sides[0]);
    const auto second = first ? sample(setup_.sides[1]) : first;
    if (!second) return second.error();
    return *first == *second;
  }

  base::Result<void> copy_whole_disk() { return drbdadm(peer_, name_, {"invalidate"}); }

  /// If the note came back after a power cut, a later run could format a mirror that is in use.
  base::Result<void> remove_note(machines::Machine& node) {
    return node.execute(
        {{"sh", "-ec", R"([ ! -e "$0" ] || { rm "$0"; sync "${0%/*}"; })", note_path(name_)}});
  }

  MirrorSetup setup_;
  const std::string& name_;
  const std::string& directory_;  ///< the first one
  std::vector<std::string> directories_;
  machines::Machine& source_;
  machines::Machine& peer_;
  std::string copy_unit_;
  std::string mount_point_;
  std::string primitive_;
  machines::Connector& connector_;
  bool has_written_disks_ = false;
  /// The new names of the directories, by node and directory.
  std::map<std::pair<const machines::Machine*, std::string>, std::string> originals_;
};

}  // namespace

machines::Steps mirror_steps(const MirrorSetup& setup, const std::string& primitive,
                             machines::Connector& connector) {
  CHECK(setup.stage != MirrorSetup::Stage::kInUse);
  const auto builder = std::make_shared<MirrorBuilder>(setup, primitive, connector);
  machines::Steps steps =
      setup.stage == MirrorSetup::Stage::kEmpty ? builder->filling() : builder->taking_back();
  machines::append(steps, builder->handing_over());
  return steps;
}

}  // namespace systole::crmd::mirrors
