#include "agents/native/mirror/core/write_count.h"

#include <array>
#include <limits>

#include "lib/model/word_record.h"

namespace systole::mirror {
namespace {

constexpr std::string_view kCountVersion = "systole-mirror-count-1";
constexpr auto kCountFields = std::to_array<model::WordField<WriteCount>>({
    {.name = "id", .text = &WriteCount::id},
    {.name = "count", .number = &WriteCount::count},
    {.name = "peer-id", .text = &WriteCount::peer_id},
    {.name = "peer-count", .number = &WriteCount::peer_count},
});
/// Keeps a damaged count from overflowing.
constexpr std::int64_t kLargestCount = std::numeric_limits<std::int64_t>::max() / 2;

}  // namespace

std::string to_text(const WriteCount& count) {
  return model::write_words<WriteCount>(kCountVersion, kCountFields, count);
}

std::optional<WriteCount> parse_write_count(std::string_view text) {
  auto read = model::read_words<WriteCount>(kCountVersion, kCountFields, text);
  if (!read || read->id.empty() || !read->count || read->count > kLargestCount ||
      read->peer_count > kLargestCount) {
    return std::nullopt;
  }
  return read;
}

}  // namespace systole::mirror
