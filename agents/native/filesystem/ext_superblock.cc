#include "agents/native/filesystem/ext_superblock.h"

#include <algorithm>
#include "agents/native/filesystem/device.h"

namespace systole::native::filesystem {
namespace {

constexpr size_t kSuperblock = 1024;
constexpr size_t kLogBlockSize = kSuperblock + 0x18;
constexpr size_t kStateFlags = kSuperblock + 0x3A;
constexpr size_t kCompatibleFeatures = kSuperblock + 0x5C;
constexpr size_t kIncompatibleFeatures = kSuperblock + 0x60;
constexpr size_t kMmpInterval = kSuperblock + 0x166;
constexpr size_t kMmpBlock = kSuperblock + 0x168;
constexpr uint64_t kStateErrors = 0x2;
constexpr uint64_t kFeatureJournal = 0x4;
constexpr uint64_t kFeatureMmp = 0x100;
constexpr uint64_t kLargestLogBlockSize = 6;

constexpr size_t kMmpSequence = 0x4;
constexpr size_t kMmpNode = 0x10;
constexpr size_t kMmpNodeSize = 64;
constexpr size_t kMmpCheckInterval = 0x70;
constexpr uint64_t kMmpMagic = 0x004D4D50;
constexpr uint32_t kSequenceClean = 0xFF4D4D50;
constexpr uint32_t kSequenceFsck = 0xE24D4D50;
constexpr uint64_t kShortestMmpInterval = 5;

uint64_t little_endian(const Block& block, size_t offset, size_t size) {
  uint64_t value = 0;
  for (size_t i = size; i > 0; --i) value = (value << 8) | block.bytes.at(offset + i - 1);
  return value;
}

}  // namespace

base::Result<ExtState> read_ext_state(const std::string& device) {
  Block block;
  if (const auto done = read_block(device, 0, block); !done) return done.error();
  ExtState state;
  state.has_errors = (little_endian(block, kStateFlags, 2) & kStateErrors) != 0;
  state.has_journal = (little_endian(block, kCompatibleFeatures, 4) & kFeatureJournal) != 0;
  if ((little_endian(block, kIncompatibleFeatures, 4) & kFeatureMmp) == 0) return state;

  const base::Error damaged{base::Errc::kIo,
                            "the MMP block of " + device + " is damaged; run e2fsck"};
  const uint64_t shift = little_endian(block, kLogBlockSize, 4);
  if (shift > kLargestLogBlockSize) return damaged;
  const uint64_t interval = little_endian(block, kMmpInterval, 2);
  const uint64_t position = little_endian(block, kMmpBlock, 8) * (uint64_t{1024} << shift);
  if (const auto done = read_block(device, position / sizeof block, block); !done) {
    return done.error();
  }
  const size_t start = position % sizeof block;
  if (little_endian(block, start, 4) != kMmpMagic) return damaged;
  MmpMark mark;
  mark.sequence = static_cast<uint32_t>(little_endian(block, start + kMmpSequence, 4));
  if (mark.sequence == kSequenceClean) return state;
  mark.by_fsck = mark.sequence == kSequenceFsck;
  for (size_t i = 0; i < kMmpNodeSize; ++i) {
    const unsigned char letter = block.bytes.at(start + kMmpNode + i);
    if (letter < ' ' || letter > '~') break;
    mark.node.push_back(static_cast<char>(letter));
  }
  mark.interval = std::chrono::seconds(std::max(
      {interval, little_endian(block, start + kMmpCheckInterval, 2), kShortestMmpInterval}));
  state.mark = std::move(mark);
  return state;
}

}  // namespace systole::native::filesystem
