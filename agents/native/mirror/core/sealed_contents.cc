#include "agents/native/mirror/core/sealed_contents.h"

#include <array>

#include "agents/native/mirror/core/disk_label.h"
#include "lib/base/md5.h"
#include "lib/model/word_record.h"

namespace systole::mirror {
namespace {

constexpr std::string_view kContentsVersion = "systole-sealed-contents-1";
constexpr auto kContentsFields = std::to_array<model::WordField<SealedContents>>({
    {.name = "seal", .text = &SealedContents::seal},
    {.name = "metadata", .text = &SealedContents::metadata},
    {.name = "file-system", .text = &SealedContents::file_system},
});

}  // namespace

std::string to_text(const SealedContents& contents) {
  return model::write_words<SealedContents>(kContentsVersion, kContentsFields, contents);
}

std::optional<SealedContents> parse_sealed_contents(std::string_view text) {
  return model::read_words<SealedContents>(kContentsVersion, kContentsFields, text);
}

std::optional<SealedContents> read_contents(const ReadBytes& read, std::uint64_t disk_bytes) {
  const std::uint64_t end = disk_bytes - disk_bytes % kLabelBlockBytes;
  const std::optional<std::string> head = read(0, kLabelBlockBytes);
  if (!head || end < kLabelTailBytes) return std::nullopt;
  std::string tail;
  for (std::uint64_t at = end - kLabelTailBytes; at < end; at += kLabelBlockBytes) {
    const std::optional<std::string> block = read(at, kLabelBlockBytes);
    if (!block) return std::nullopt;
    tail += *block;
  }
  // xfs can replay its log without changing its superblock.
  const std::string journal = to_text(find_journal_end(read).value_or(JournalMark()));
  return SealedContents{.metadata = base::md5_hex(tail),
                        .file_system = base::md5_hex(*head + journal)};
}

bool is_written_outside(const SealedContents& sealed, const SealedContents& present) {
  return sealed.metadata == present.metadata && sealed.file_system != present.file_system;
}

}  // namespace systole::mirror
