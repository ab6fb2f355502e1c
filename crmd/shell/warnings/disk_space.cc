#include "crmd/shell/warnings/disk_space.h"

#include <sys/statvfs.h>

#include <algorithm>
#include <bit>

namespace systole::crmd {
namespace {

constexpr std::uint64_t kMebibyte = std::uint64_t{1} << 20U;

/// The recorder stops at 16 MiB, and the warning must come before that.
std::uint64_t least_free_space(const DiskSpace& disk) {
  return std::clamp(disk.size / 10, 32 * kMebibyte, 256 * kMebibyte);
}

}  // namespace

std::vector<DiskSpace> read_disk_space(const std::vector<std::string>& paths) {
  std::vector<DiskSpace> disks;
  for (const std::string& path : paths) {
    struct statvfs disk {};
    if (statvfs(path.c_str(), &disk) != 0 || disk.f_blocks == 0) continue;
    disks.push_back({path, disk.f_blocks * disk.f_frsize, disk.f_bavail * disk.f_frsize});
  }
  return disks;
}

std::optional<model::LowDisk> find_low_disk(const std::vector<DiskSpace>& disks,
                                            const std::optional<model::LowDisk>& shown) {
  std::optional<model::LowDisk> lowest;
  for (const DiskSpace& disk : disks) {
    const std::uint64_t shown_mib = shown && shown->path == disk.path ? shown->below_mib : 0;
    // A quarter more space is needed to end or to lessen a warning.
    const std::uint64_t discounted = shown_mib == 0 ? disk.free : disk.free / 5 * 4;
    if (discounted >= least_free_space(disk)) continue;
    std::uint64_t below = std::bit_ceil(std::max<std::uint64_t>(disk.free / kMebibyte + 1, 16));
    if (discounted < shown_mib * kMebibyte) below = std::min(below, shown_mib);
    if (!lowest || below < lowest->below_mib) {
      lowest = model::LowDisk{disk.path, static_cast<std::uint32_t>(below)};
    }
  }
  return lowest;
}

}  // namespace systole::crmd
