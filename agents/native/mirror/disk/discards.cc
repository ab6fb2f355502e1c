#include "agents/native/mirror/disk/discards.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <vector>

#include "agents/native/common/small_file.h"
#include "agents/native/mirror/control/disk_facts.h"
#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/disk/block_devices.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/process/unique_fd.h"

namespace systole::mirror {
namespace {

constexpr std::size_t kTestedMib = 4;
constexpr std::size_t kOneMib = std::size_t{1} << 20U;
constexpr std::chrono::seconds kTableTimeout{20};

/// Direct I/O needs the alignment.
struct alignas(4096) Piece {
  std::array<char, kOneMib> bytes;
};

std::string result_path(const std::string& mirror) {
  return disk_record_path(mirror) + "-discards";
}

/// It names the disk, because the copy can move to another one.
std::string passed_text(const std::string& disk) {
  return base::cat("systole-mirror-discards-1 serial=", describe_device(disk).serial, "\n");
}

std::uint64_t queue_limit(const std::string& disk, std::string_view name) {
  const std::string folder = "/sys/class/block/" + disk;
  const bool is_partition = access((folder + "/partition").c_str(), F_OK) == 0;
  const auto text =
      process::read_file(base::cat(folder, is_partition ? "/.." : "", "/queue/", name));
  return base::parse_integer<std::uint64_t>(base::trim(text.value_or(""))).value_or(0);
}

bool can_empty_blocks(const std::string& disk) {
  return largest_discard(disk) > 0 && queue_limit(disk, "write_zeroes_max_bytes") > 0;
}

bool read_piece(int fd, std::size_t index, Piece& piece) {
  return pread(fd, piece.bytes.data(), kOneMib, static_cast<off_t>(index * kOneMib)) == kOneMib;
}

bool write_piece(int fd, std::size_t index, const Piece& piece) {
  return pwrite(fd, piece.bytes.data(), kOneMib, static_cast<off_t>(index * kOneMib)) == kOneMib;
}

/// The ends do not count, because a disk may keep a part of its unit of allocation.
bool is_emptied(int fd) {
  const auto piece = std::make_unique<Piece>();
  piece->bytes.fill('x');
  for (std::size_t i = 0; i < kTestedMib; ++i) {
    if (!write_piece(fd, i, *piece)) return false;
  }
  const std::array<std::uint64_t, 2> range = {0, kTestedMib * kOneMib};
  if (ioctl(fd, BLKDISCARD, range.data()) != 0) return false;
  for (std::size_t i = 1; i + 1 < kTestedMib; ++i) {
    if (!read_piece(fd, i, *piece) || std::ranges::count(piece->bytes, '\0') != kOneMib)
      return false;
  }
  return true;
}

base::Result<bool> try_discard(const std::string& path) {
  const process::UniqueFd fd(open(path.c_str(), O_RDWR | O_EXCL | O_DIRECT | O_SYNC | O_CLOEXEC));
  if (!fd) return process::system_error("open " + path, errno);
  // `service add` looks at the old contents to decide whether the disks need a first resync.
  std::vector<Piece> old(kTestedMib);
  for (std::size_t i = 0; i < kTestedMib; ++i) {
    if (!read_piece(fd.get(), i, old[i])) return {base::Errc::kIo, "cannot read " + path};
  }
  const bool has_passed = is_emptied(fd.get());
  // The superblock of an earlier copy returns last, so that it never vouches for damaged data.
  for (std::size_t i = kTestedMib; i-- > 0;) {
    if (!write_piece(fd.get(), i, old[i])) return {base::Errc::kIo, "cannot write to " + path};
  }
  return has_passed;
}

std::string mapper_table(const std::string& device_number) {
  const std::vector<std::string_view> parts = base::split(device_number, ":\n");
  if (parts.size() != 2) return "";
  return run_tool({"dmsetup", "table", "--major", std::string(parts[0]), "--minor",
                   std::string(parts[1])},
                  kTableTimeout)
      .value_or("");
}

bool is_thin_volume(const std::string& disk) {
  if (!disk.starts_with("dm-") || largest_discard(disk) == 0) return false;
  const std::string number = process::read_file("/sys/block/" + disk + "/dev").value_or("");
  return clears_new_blocks(mapper_table(thin_pool_in(mapper_table(number))));
}

}  // namespace

base::Result<void> test_discards(const std::string& mirror, const std::string& path) {
  const std::string disk = kernel_name_of(path);
  if (auto removed = native::remove_file(result_path(mirror)); !removed) return removed;
  if (disk.empty() || !can_empty_blocks(disk)) return {};
  const base::Result<bool> has_passed = try_discard(path);
  if (!has_passed) return has_passed.error();
  if (!*has_passed) return {};
  return process::replace_file(result_path(mirror), passed_text(disk), {.sync = true});
}

std::uint64_t largest_discard(const std::string& disk) {
  return queue_limit(disk, "discard_max_bytes");
}

Discards read_discards(const std::string& mirror, const std::string& disk) {
  if (disk.empty()) return Discards::kUnknown;
  if (is_thin_volume(disk)) return Discards::kThinVolume;
  const bool has_passed = process::read_file(result_path(mirror)).value_or("") == passed_text(disk);
  return has_passed && can_empty_blocks(disk) ? Discards::kTested : Discards::kUnknown;
}

}  // namespace systole::mirror
