#include "agents/native/mirror/core/disk_choice.h"

#include <algorithm>

namespace systole::mirror {
namespace {

using Candidates = std::vector<const BlockDevice*>;

const BlockDevice* first_with(const Candidates& devices, std::string BlockDevice::*field,
                              const std::string& value) {
  const auto found = std::ranges::find(devices, value, field);
  return found == devices.end() ? nullptr : *found;
}

bool has_file_system(const DiskKnowledge& known, const DiskLabel& label) {
  return !known.file_system.empty() && label.file_system == known.file_system;
}

/// For a mirror of an earlier release, and for a node that has been installed again.
const BlockDevice* choose_without_record(const DiskKnowledge& known, const BlockDevice* named,
                                         const Candidates& own) {
  if (named != nullptr && own.empty()) {
    const DiskLabel& label = named->label;
    const bool is_plausible = known.file_system.empty() && !is_foreign_label(known, label) &&
                              (label.has_metadata || !label.file_system.empty());
    return is_plausible || label.is_unused ? named : nullptr;
  }
  if (std::ranges::count(own, named) > 0 && (own.size() == 1 || known.is_name_lasting))
    return named;
  const bool is_plain = own.size() == 1 && own[0]->kind == kPlainKind && own[0]->label.has_metadata;
  return is_plain && !known.is_name_lasting ? own[0] : nullptr;
}

const BlockDevice* choose_by_record(const DiskKnowledge& known, const DiskRecord& record,
                                    const Candidates& own) {
  const auto is_sealed = [&](const BlockDevice* each) {
    return !known.seal.empty() && each->label.digest == known.seal;
  };
  Candidates alike = own;
  std::erase_if(alike, [&](const BlockDevice* each) {
    return each->kind != record.kind || each->serial != record.serial;
  });
  // The seal exposes an older clone, even one that has taken the disk's place.
  if (alike.size() > 1 && std::ranges::any_of(alike, is_sealed)) {
    std::erase_if(alike, [&](const BlockDevice* each) { return !is_sealed(each); });
    if (alike.size() == 1) return alike[0];
  }
  const BlockDevice* named = first_with(alike, &BlockDevice::name, known.named);
  if (named != nullptr && (known.is_name_lasting || named->place == record.place)) return named;
  if (const auto* placed = first_with(alike, &BlockDevice::place, record.place)) return placed;

  const bool is_volume = record.kind != kPlainKind && !record.serial.empty();
  if (alike.size() == 1 && !record.serial.empty()) {
    // Some drivers give all disks the same serial number. A disk that has grown breaks its seal
    // too.
    const bool is_older =
        !known.seal.empty() && !is_sealed(alike[0]) && alike[0]->label.has_metadata;
    return is_volume || !(record.has_twin || is_older) ? alike[0] : nullptr;
  }
  if (is_volume || record.has_twin || own.size() != 1) return nullptr;
  if (alike.empty()) {
    // Another controller or hypervisor changes the serial number, but so does a snapshot.
    const bool is_plain = record.kind == kPlainKind && own[0]->kind == kPlainKind;
    return is_plain && is_sealed(own[0]) ? own[0] : nullptr;
  }
  // A disk without a serial number can move during a power failure, but not while it is in use.
  return is_sealed(own[0]) || (known.seal.empty() && !known.has_run_since_boot) ? own[0] : nullptr;
}

}  // namespace

bool is_own_label(const DiskKnowledge& known, const DiskLabel& label) {
  const std::string copy = known.record ? known.record->copy : "";
  if (copy == kNoCopy) return false;
  return copy.empty() || label.copy.empty() ? has_file_system(known, label) : copy == label.copy;
}

bool is_foreign_label(const DiskKnowledge& known, const DiskLabel& label) {
  if (label.file_system.empty() || is_own_label(known, label) || has_file_system(known, label))
    return false;
  return known.other_file_systems.contains(label.file_system) ||
         (!known.file_system.empty() && !label.is_half_copied);
}

DiskChoice choose_disk(const DiskKnowledge& known, const std::vector<BlockDevice>& devices) {
  Candidates own;
  const BlockDevice* named = nullptr;
  std::vector<std::string> related;
  for (const BlockDevice& device : devices) {
    if (!device.is_free) continue;
    if (device.name == known.named) named = &device;
    const bool is_own = is_own_label(known, device.label);
    if (is_own) own.push_back(&device);
    if (is_own || has_file_system(known, device.label)) related.push_back(device.path);
  }
  const BlockDevice* chosen = known.record ? choose_by_record(known, *known.record, own)
                                           : choose_without_record(known, named, own);
  if (chosen == nullptr) return {.uncertain = std::move(related)};
  return {.device = *chosen, .has_twin = own.size() > 1};
}

}  // namespace systole::mirror
