#include "agents/native/mirror/disk/journal.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <functional>

#include "agents/native/mirror/control/disk_facts.h"
#include "agents/native/mirror/core/journal_mark.h"
#include "agents/native/mirror/core/sealed_contents.h"
#include "agents/native/mirror/disk/block_devices.h"
#include "lib/process/file.h"
#include "lib/process/unique_fd.h"
#include "lib/witness/state_folder.h"

namespace systole::mirror {
namespace {

/// Reads past the page cache, which misses DRBD's writes.
class DirectReader {
 public:
  explicit DirectReader(const std::string& disk)
      : fd_(open(device_node(disk).c_str(), O_RDONLY | O_DIRECT | O_CLOEXEC)) {}

  std::optional<std::string> operator()(std::uint64_t offset, std::size_t size) {
    const std::size_t skipped = offset % kChunkBytes;
    if (start_ != offset - skipped) {
      start_ = offset - skipped;
      filled_ = pread(fd_.get(), chunk_.data(), kChunkBytes, static_cast<off_t>(offset - skipped));
    }
    if (filled_ < static_cast<ssize_t>(skipped + size)) return std::nullopt;
    return std::string(chunk_.data() + skipped, size);
  }

  std::uint64_t size() const {
    return static_cast<std::uint64_t>(std::max<off_t>(lseek(fd_.get(), 0, SEEK_END), 0));
  }

  bool flush() const { return fdatasync(fd_.get()) == 0; }

 private:
  static constexpr std::size_t kChunkBytes = std::size_t{32} << 10U;

  alignas(4096) std::array<char, kChunkBytes> chunk_{};
  process::UniqueFd fd_;
  std::optional<std::uint64_t> start_;
  ssize_t filled_ = 0;
};

std::string mark_path(const std::string& mirror) {
  return disk_record_path(mirror) + "-mark-1";
}

std::optional<JournalMark> read_mark(const std::string& mirror) {
  return parse_journal_mark(process::read_file(mark_path(mirror)).value_or(""));
}

std::string contents_path(const std::string& mirror) {
  return disk_record_path(mirror) + "-contents-1";
}

std::optional<SealedContents> contents_of(const std::string& disk) {
  DirectReader reader(disk);
  return read_contents(std::ref(reader), reader.size());
}

}  // namespace

bool has_gone_back(const std::string& mirror, const std::string& disk) {
  const std::optional<JournalMark> mark = read_mark(mirror);
  if (!mark) return false;
  DirectReader reader(disk);
  return is_before_mark(std::ref(reader), *mark);
}

base::Result<void> note_journal_end(const std::string& mirror, const std::string& disk) {
  DirectReader reader(disk);
  const std::optional<JournalMark> mark = find_journal_end(std::ref(reader));
  if (!mark || mark == read_mark(mirror)) return {};
  // What was read may still be in the disk's cache. A power failure must not look like a snapshot.
  if (!reader.flush()) return process::system_error("flush " + disk, errno);
  return witness::store_state(mark_path(mirror), to_text(*mark) + "\n");
}

bool has_journal_mark(const std::string& mirror) {
  return access(mark_path(mirror).c_str(), F_OK) == 0;
}

base::Result<void> forget_journal_mark(const std::string& mirror) {
  return has_journal_mark(mirror) ? witness::erase_state(mark_path(mirror)) : base::Result<void>();
}

base::Result<void> note_sealed_contents(const std::string& mirror, const std::string& disk,
                                        const std::string& seal) {
  std::optional<SealedContents> contents = contents_of(disk);
  if (!contents) return {base::Errc::kIo, "cannot read " + disk};
  contents->seal = seal;
  return witness::store_state(contents_path(mirror), to_text(*contents) + "\n");
}

bool was_written_outside(const std::string& mirror, const std::string& disk,
                         const std::string& seal) {
  const auto sealed = parse_sealed_contents(process::read_file(contents_path(mirror)).value_or(""));
  if (!sealed || seal.empty() || sealed->seal != seal) return false;
  const std::optional<SealedContents> present = contents_of(disk);
  return present && is_written_outside(*sealed, *present);
}

}  // namespace systole::mirror
