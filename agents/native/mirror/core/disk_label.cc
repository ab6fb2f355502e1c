#include "agents/native/mirror/core/disk_label.h"

#include <algorithm>
#include <cctype>

#include "lib/base/md5.h"
#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

std::uint64_t big_endian(std::string_view bytes) {
  std::uint64_t value = 0;
  for (const char byte : bytes) value = value << 8U | static_cast<unsigned char>(byte);
  return value;
}

std::string hex_digits(std::string_view bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (const char byte : bytes) {
    text += kDigits[static_cast<unsigned char>(byte) / 16];
    text += kDigits[static_cast<unsigned char>(byte) % 16];
  }
  return text;
}

std::string uuid_text(std::string_view bytes) {
  std::string text = hex_digits(bytes);
  for (const std::size_t dash : {8U, 13U, 18U, 23U}) text.insert(dash, 1, '-');
  return text;
}

std::string printable_word(std::string_view field) {
  std::string word(field.substr(0, field.find('\0')));
  std::ranges::replace_if(
      word, [](unsigned char c) { return std::isgraph(c) == 0; }, '?');
  return word;
}

/// The offsets are those of the kernel's struct xfs_dsb and struct ext4_super_block.
void read_file_system(std::string_view head, DiskLabel& label) {
  const std::string_view ext4 = head.substr(1024);
  const std::uint64_t block_shift = big_endian(ext4.substr(24, 1));
  if (head.starts_with("XFSB")) {
    label.file_system = uuid_text(head.substr(32, 16));
    label.volume_name = printable_word(head.substr(108, 12));
    label.largest_sector = static_cast<std::int64_t>(big_endian(head.substr(102, 2)));
  } else if (ext4.substr(56, 2) == "\x53\xef" && block_shift <= 6) {
    label.file_system = uuid_text(ext4.substr(104, 16));
    label.volume_name = printable_word(ext4.substr(120, 16));
    label.last_directory = printable_word(ext4.substr(136, 64));
    label.largest_sector = std::int64_t{1024} << block_shift;
  }
}

/// The offsets are those of the kernel's struct meta_data_on_disk.
void read_drbd_superblock(std::string_view block, DiskLabel& label) {
  constexpr std::uint64_t kCleanMagic = 0x8374026b;
  constexpr std::uint64_t kUncleanMagic = 0x8374026c;
  constexpr std::uint64_t kJustCreated = 4;
  constexpr std::uint64_t kConsistentFlag = 1U << 0U;
  constexpr std::uint64_t kUpToDateFlag = 1U << 4U;
  const std::uint64_t magic = big_endian(block.substr(60, 4));
  if (magic != kCleanMagic && magic != kUncleanMagic) return;
  const std::uint64_t flags = big_endian(block.substr(56, 4));
  const std::string_view device_uuid = block.substr(40, 8);
  label.has_metadata = true;
  if (const std::uint64_t sectors = big_endian(block.substr(0, 8)); sectors != 0)
    label.mirror_bytes = static_cast<std::int64_t>(sectors * 512);
  if (big_endian(device_uuid) != 0) label.copy = hex_digits(device_uuid);
  label.is_unused = big_endian(block.substr(8, 8)) == kJustCreated;
  label.is_half_copied = (flags & kConsistentFlag) == 0;
  label.is_outdated = (flags & kUpToDateFlag) == 0;
  label.has_own_writes = big_endian(block.substr(16, 8)) != 0;
}

}  // namespace

DiskLabel parse_label(std::string_view head, std::string_view tail) {
  if (head.size() != kLabelBlockBytes || tail.size() != kLabelTailBytes) return {};
  DiskLabel label{.digest = base::md5_hex(base::cat(head, tail))};
  read_file_system(head, label);
  read_drbd_superblock(tail.substr(kLabelTailBytes - kLabelBlockBytes), label);
  return label;
}

}  // namespace systole::mirror
