#include "crmd/admin/mirrors/disk.h"

#include <algorithm>
#include <utility>

#include "crmd/admin/mirrors/drbd.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

/// Reads the rows "KNAME SIZE RO LOG-SEC [MOUNTPOINT]" of the disk and of what is built on it.
void read_block_rows(std::string_view text, Disk& disk) {
  for (const std::string_view line : base::split(text, "\n")) {
    const std::vector<std::string_view> words = base::split(line, " ");
    if (words.size() < 4) continue;
    if (disk.kernel_name.empty()) {
      disk.kernel_name = words[0];
      disk.size = base::parse_integer<std::uint64_t>(words[1]).value_or(0);
      disk.sector_bytes = base::parse_integer<std::int64_t>(words[3]).value_or(0);
      if (words[2] == "1") disk.obstacle = "is read-only";
    } else if (words[0].starts_with("drbd")) {
      disk.is_held_by_drbd = true;
      continue;
    } else if (disk.obstacle.empty()) {
      disk.obstacle = base::cat("holds ", words[0]);
    }
    if (words.size() > 4) disk.obstacle = base::cat("is mounted on ", words[4]);
  }
}

base::Result<mirror::DiskFacts> show_disk(machines::Machine& node, std::vector<std::string> words) {
  const auto shown = ask_about_disk(node, std::move(words));
  if (!shown) return shown.error();
  if (const auto facts = mirror::parse_disk_facts(*shown)) return *facts;
  return {base::Errc::kProtocol,
          base::cat("the mirror's agent on ", node.name(), " did not describe the disk")};
}

/// DRBD's metadata have a log of 36 KiB, and a bitmap with 4 KiB for each 128 MiB of the disk.
std::uint64_t room_beside_metadata(std::uint64_t disk_bytes) {
  constexpr std::uint64_t kBlock = 4096;
  constexpr std::uint64_t kBytesPerBitmapBlock = 128U << 20U;
  const std::uint64_t metadata =
      (9 + (disk_bytes + kBytesPerBitmapBlock - 1) / kBytesPerBitmapBlock) * kBlock;
  const std::uint64_t whole_blocks = disk_bytes / kBlock * kBlock;
  return whole_blocks - std::min(whole_blocks, metadata);
}

}  // namespace

std::uint64_t Disk::mirror_size() const {
  return facts.mirror_bytes ? static_cast<std::uint64_t>(*facts.mirror_bytes)
                            : room_beside_metadata(size);
}

bool Disk::is_complete_copy() const {
  return !facts.file_system.empty() && !facts.is_half_copied &&
         (facts.has_metadata || facts.is_proven);
}

bool Disk::is_copy_of(const std::string& file_system) const {
  if (!facts.file_system.empty()) return facts.file_system == file_system;
  return facts.is_half_copied && (facts.is_proven || (facts.is_unused && signatures.size() <= 1));
}

base::Result<Disk> inspect_disk(machines::Machine& node, const std::string& mirror,
                                const std::string& path) {
  Disk disk{base::cat(path, " on ", node.name()), path};
  const auto rows = node.attempt({{"lsblk", "--bytes", "--noheadings", "--raw", "--output",
                                   "KNAME,SIZE,RO,LOG-SEC,MOUNTPOINT", "--", path}});
  if (!rows) return rows.error();
  read_block_rows(rows->out, disk);
  if (rows->code != 0 || disk.kernel_name.empty()) {
    return {base::Errc::kNoSuchFile, base::cat(disk.title, " is not a block device")};
  }
  const auto found =
      node.run({{"wipefs", "--no-act", "--noheadings", "--output", "TYPE,UUID", "--", path}});
  if (!found) return found.error();
  for (const std::string_view line : base::split(*found, "\n")) {
    const std::vector<std::string_view> words = base::split(line, " ");
    if (words.empty()) continue;
    disk.signatures.push_back({std::string(words.front()), std::string(words.back())});
  }
  const auto facts = show_disk(node, {"show", mirror, path});
  if (!facts) return facts.error();
  disk.facts = *facts;
  return disk;
}

base::Result<Disk> inspect_own_disk(machines::Machine& node, const std::string& mirror,
                                    std::string_view text) {
  const auto facts = show_disk(node, {"show", mirror});
  if (!facts) return facts.error();
  const bool is_found = !facts->path.empty();
  auto disk = inspect_disk(node, mirror, is_found ? facts->path : disk_in(text, node.name()));
  if (disk && !is_found) disk->facts.is_proven = false;
  return disk;
}

base::Result<void> require_sectors(const Disk& disk, const Disk& copy) {
  const std::int64_t largest = copy.facts.largest_sector.value_or(copy.sector_bytes);
  if (disk.sector_bytes <= largest) return {};
  return {base::Errc::kUnsupported,
          base::cat(disk.title, " has sectors of ", disk.sector_bytes,
                    " bytes, but the mirror's file system needs a disk with sectors of at most ",
                    largest, " bytes")};
}

base::Result<void> require_blank(const Disk& disk) {
  if (!disk.obstacle.empty())
    return {base::Errc::kUnsafe, base::cat(disk.title, " ", disk.obstacle)};
  if (disk.facts.has_metadata && !disk.facts.file_system.empty()) {
    return {
        base::Errc::kUnsafe,
        base::cat(disk.title, " holds a copy of ",
                  disk.facts.owner.empty() ? "another mirror" : "the mirror " + disk.facts.owner,
                  ", which may be the only one; choose a blank disk")};
  }
  // No advice to erase it: a copy can also hide in a partition, a volume or a disk that has grown.
  if (!disk.signatures.empty()) {
    return {base::Errc::kUnsafe,
            base::cat(disk.title, " has a signature of the type ", disk.signatures.front().type,
                      ". This command never erases a disk; choose a blank one")};
  }
  if (!disk.is_held_by_drbd) return {};
  return {base::Errc::kUnsafe, base::cat(disk.title, " belongs to a running DRBD resource")};
}

base::Result<void> require_blank_or_own(Disk disk, const std::string& uuid) {
  std::erase_if(disk.signatures,
                [&](const Signature& each) { return each.type == "drbd" || each.uuid == uuid; });
  disk.is_held_by_drbd = false;
  if (disk.facts.file_system == uuid) disk.facts = {};
  return require_blank(disk);
}

base::Result<void> require_room(const Disk& disk, std::uint64_t bytes) {
  const std::uint64_t room = room_beside_metadata(disk.size);
  if (room >= bytes) return {};
  return {base::Errc::kNoSpace,
          base::cat(disk.title, " is too small: it has ", size_text(disk.size), ", and needs ",
                    size_text(bytes - room), " more")};
}

std::string size_text(std::uint64_t bytes) {
  if (bytes >= std::uint64_t{10} << 30U) return base::cat(bytes >> 30U, " GiB");
  if (bytes >= std::uint64_t{10} << 20U) return base::cat(bytes >> 20U, " MiB");
  return base::cat((bytes + 1023) >> 10U, " KiB");
}

}  // namespace systole::crmd::mirrors
