#include "agents/native/mirror/agent/own_disk.h"

#include <algorithm>

#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/control/drbdadm.h"
#include "agents/native/mirror/control/resource_text.h"
#include "agents/native/mirror/control/run_lock.h"
#include "agents/native/mirror/disk/block_devices.h"
#include "agents/native/mirror/disk/journal.h"
#include "agents/native/mirror/disk/memory.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/witness/state_folder.h"

namespace systole::mirror {
namespace {

constexpr std::size_t kMostReportedDisks = 4;

std::string ask_drbdadm(const std::string& question, const std::string& mirror) {
  return std::string(
      base::trim(run_drbdadm(mirror, {question, mirror}, std::chrono::seconds(20)).value_or("")));
}

void log_failure(const base::Result<void>& done) {
  if (!done) base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
}

base::Error foreign_error(const std::string& mirror, const BlockDevice& device) {
  return {base::Errc::kUnsafe, base::cat("the attached disk ", device.path,
                                         " does not have the file system of the mirror ", mirror)};
}

}  // namespace

base::Result<void> require_own_disk(const std::string& mirror, std::int64_t minor) {
  const std::string attached = backing_disk(minor);
  if (attached.empty()) return {};
  const BlockDevice device = read_device(attached);
  if (!is_foreign_label(read_knowledge(mirror).value_or({}), device.label)) return {};
  return foreign_error(mirror, device);
}

base::Result<OwnDisk> OwnDisk::open(const std::string& mirror) {
  auto lock = lock_run_file(mirror, "lock");
  auto known = lock ? read_knowledge(mirror) : lock.error();
  if (!known) return known.error();
  OwnDisk disk;
  disk.mirror_ = mirror;
  disk.lock_ = *std::move(lock);
  disk.known_ = *std::move(known);
  disk.read_resource();
  return disk;
}

void OwnDisk::read_resource() {
  host_ = own_node(mirror_);
  const std::string text = process::read_file(resource_path(mirror_)).value_or("");
  named_path_ = disk_in(text, host_);
  std::string device = device_in(text);
  // A user may have rearranged the file. Without the module, drbdadm expects another syntax.
  if (named_path_.empty() && is_module_loaded()) named_path_ = ask_drbdadm("sh-ll-dev", mirror_);
  if (device.empty() && !named_path_.empty()) device = ask_drbdadm("sh-dev", mirror_);
  const auto minor =
      base::parse_integer<std::int64_t>(device.substr(device.find_last_not_of("0123456789") + 1));
  if (minor) attached_ = backing_disk(*minor);
  known_.named = kernel_name_of(named_path_);
  known_.is_name_lasting = std::ranges::count(named_path_, '/') > 2;
}

std::vector<BlockDevice> OwnDisk::read_alike(const std::string& kind, const std::string& serial) {
  std::vector<BlockDevice> devices = list_free_devices();
  std::erase_if(
      devices, [&](const BlockDevice& each) { return each.kind != kind || each.serial != serial; });
  read_labels(devices);
  return devices;
}

DiskChoice OwnDisk::choose() const {
  // Usually this suffices, and an unrelated disk that hangs then delays nothing.
  if (known_.record) {
    DiskChoice usual = choose_disk(known_, read_alike(known_.record->kind, known_.record->serial));
    if (usual.device) return usual;
  }
  std::vector<BlockDevice> devices = list_free_devices();
  read_labels(devices);
  return choose_disk(known_, devices);
}

std::string_view OwnDisk::change_of(const BlockDevice& device) const {
  if (device.label.digest.empty()) return {};
  // A resync may have begun to overwrite the journal before the watcher has dropped the mark.
  if (!device.label.is_half_copied && has_gone_back(mirror_, device.name))
    return "has gone back in time";
  return was_written_outside(mirror_, device.name, known_.seal) ? "was written without DRBD" : "";
}

std::string OwnDisk::name_for(const BlockDevice& device) const {
  if (device.name == known_.named) return named_path_;
  const std::string first = known_.record ? known_.record->first_name : "";
  return kernel_name_of(first) == device.name ? first : device.path;
}

base::Result<void> OwnDisk::write_name(const std::string& host, const std::string& path) const {
  const std::string text = process::read_file(resource_path(mirror_)).value_or("");
  if (disk_in(text, host).empty() && host == host_ && path != named_path_) {
    return {base::Errc::kUnsupported, base::cat("cannot change the disk of ", host, " in ",
                                                resource_path(mirror_), " to ", path)};
  }
  const std::string changed = with_disk(text, host, path);
  if (changed == text) return {};
  base::log(base::LogLevel::kNotice, mirror_, ": changing the disk of ", host, " to ", path);
  return store_resource_text(mirror_, changed);
}

base::Result<void> OwnDisk::use(const BlockDevice& device, bool has_twin) {
  const DiskLabel& label = device.label;
  const std::string path = name_for(device);
  const DiskRecord old = known_.record.value_or(DiskRecord{.first_name = named_path_});
  const DiskRecord record{label.has_metadata ? label.copy : old.copy,
                          device.kind,
                          device.serial,
                          device.place,
                          has_twin,
                          old.first_name};
  if (record != old) {
    const base::Result<void> stored = store_record(mirror_, record);
    // A record of another device would later prefer that one, with its old data. Otherwise a full
    // root file system must not stop the mirror.
    const bool has_moved = std::tie(old.kind, old.serial, old.place) !=
                           std::tie(record.kind, record.serial, record.place);
    if (!stored && known_.record && has_moved) return stored.error();
    log_failure(stored);
    known_.record = record;
  }
  // For the same reason, the seal must be gone before the first write.
  base::Result<void> done = known_.seal.empty() ? base::Result<void>() : store_seal(mirror_, "");
  if (done) done = write_name(host_, path);
  if (!done) return done;
  if (!label.is_half_copied && !label.file_system.empty() &&
      label.file_system != known_.file_system)
    log_failure(store_uuid(mirror_, label.file_system));
  model::MirrorReport finding{.disk = path};
  if (label.largest_sector.value_or(device.sector_bytes) < device.sector_bytes)
    finding.disk_fault = model::disk_fault::kSectors;
  log_failure(note_run(mirror_));
  log_failure(store_finding(mirror_, finding));
  return {};
}

base::Result<void> OwnDisk::find() {
  if (!attached_.empty()) return check();
  DiskChoice choice = choose();
  const std::string_view change = choice.device ? change_of(*choice.device) : "";
  if (choice.device && !change.empty()) {
    choice.uncertain = {name_for(*choice.device)};
  } else if (choice.device) {
    // A file system alone may be anybody's. check() learns the disk if DRBD can attach it.
    if (!is_known() && !choice.device->label.has_metadata) return write_name(host_, named_path_);
    return use(*choice.device, choice.has_twin);
  }
  choice.uncertain.resize(std::min(choice.uncertain.size(), kMostReportedDisks));
  model::MirrorReport finding{.disk = named_path_,
                              .found_disks = base::join(choice.uncertain, ",")};
  finding.disk_fault =
      choice.uncertain.empty() ? model::disk_fault::kMissing : model::disk_fault::kUncertain;
  if (!change.empty()) finding.disk_fault = model::disk_fault::kOlder;
  log_failure(store_finding(mirror_, finding));
  if (!known_.named.empty() && read_device(known_.named).label.has_metadata)
    log_failure(write_name(host_, base::cat(named_path_, kRefusedSuffix)));
  if (!change.empty()) {
    return {base::Errc::kNotFound, base::cat("the disk ", finding.found_disks, " of the mirror ",
                                             mirror_, " ", change, "; see systole mirror status")};
  }
  return {base::Errc::kNotFound,
          base::cat("cannot find the disk of the mirror ", mirror_, ", which was ", named_path_,
                    "; see systole mirror status")};
}

base::Result<void> OwnDisk::check() {
  if (attached_.empty()) return {};
  const BlockDevice device = read_device(attached_);
  if (device.label.digest.empty()) return {base::Errc::kIo, "cannot read " + device.path};
  if (is_foreign_label(known_, device.label)) {
    log_failure(store_finding(mirror_, {.disk = name_for(device),
                                        .disk_fault = std::string(model::disk_fault::kForeign)}));
    return foreign_error(mirror_, device);
  }
  const auto is_twin = [&](const BlockDevice& other) {
    return other.name != device.name && is_own_label(known_, other.label);
  };
  return use(device, std::ranges::any_of(read_alike(device.kind, device.serial), is_twin));
}

base::Result<void> OwnDisk::claim(const std::string& path) {
  const std::string name = kernel_name_of(path);
  if (name.empty()) return {base::Errc::kNoSuchFile, path + " is not a block device"};
  if (!attached_.empty() && attached_ != name)
    return {base::Errc::kBusy, base::cat("the mirror ", mirror_, " still uses ", attached_)};
  const BlockDevice device = read_device(name);
  if (device.label.digest.empty()) return {base::Errc::kIo, "cannot read " + path};
  const DiskRecord record{device.label.copy, device.kind, device.serial, device.place, false, path};
  base::Result<void> done = store_seal(mirror_, "");
  if (done) done = forget_journal_mark(mirror_);
  // The count vouches for the earlier disk. Beside a witness, it would let this one serve alone.
  if (done && attached_.empty() && device.label.digest != known_.seal)
    done = witness::erase_state(count_path(mirror_));
  if (done) done = store_record(mirror_, record);
  known_.record = record;
  return done ? use(device, false) : done;
}

base::Result<void> OwnDisk::reserve(const std::string& path) {
  if (!attached_.empty())
    return {base::Errc::kBusy, base::cat("the mirror ", mirror_, " still uses ", attached_)};
  base::Result<void> done = store_seal(mirror_, "");
  if (done) done = forget_journal_mark(mirror_);
  if (done) done = store_record(mirror_, {.copy = std::string(kNoCopy), .first_name = path});
  return done && is_on_this_node() ? write_name(host_, path) : done;
}

base::Result<void> OwnDisk::seal() const {
  if (!known_.record || !attached_.empty() || known_.named.empty()) return {};
  const BlockDevice device = read_device(known_.named);
  const bool is_usual = device.serial == known_.record->serial &&
                        device.place == known_.record->place && is_own_label(known_, device.label);
  if (!is_usual) return {};
  // Only a watcher begins a mark, because nothing else keeps it up to date through a resync.
  if (has_journal_mark(mirror_)) {
    log_failure(device.label.is_half_copied ? forget_journal_mark(mirror_)
                                            : note_journal_end(mirror_, device.name));
  }
  log_failure(note_sealed_contents(mirror_, device.name, device.label.digest));
  return store_seal(mirror_, device.label.digest);
}

DiskFacts OwnDisk::show(const std::string& path) const {
  std::optional<BlockDevice> own;
  if (!named_path_.empty()) own = attached_.empty() ? choose().device : read_device(attached_);
  DiskFacts facts;
  facts.first_name = known_.record ? known_.record->first_name : "";
  facts.path = path.empty() && own ? name_for(*own) : path;
  const std::string name = kernel_name_of(facts.path);
  if (name.empty()) return facts;
  const bool is_chosen = own && own->name == name;
  const BlockDevice device = read_device(name);
  static_cast<DiskLabel&>(facts) = device.label;
  facts.is_older = name != attached_ && !change_of(device).empty();
  facts.owner = read_owners()[facts.file_system];
  facts.is_proven = !facts.is_older && !is_foreign_label(known_, facts) &&
                    (is_chosen || (!known_.seal.empty() && facts.digest == known_.seal));
  return facts;
}

}  // namespace systole::mirror
