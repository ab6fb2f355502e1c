#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace systole::mirror {

/// With the name of the mirror, the private node attribute that has the stored WriteCount. It is
/// not in the CIB, so its changes cause no planning.
inline constexpr std::string_view kWriteCountPrefix = "#systole-count-";

/// What a node stores about the age of both copies. A count is published only when it is on the
/// disk, so no crash can make it lower than the one that the peer remembers.
struct WriteCount {
  std::string id{};                     ///< a count under another id cannot be compared
  std::optional<std::int64_t> count{};  ///< grows while the copies get the same writes
  std::string peer_id{};
  std::optional<std::int64_t> peer_count{};  ///< the highest that this node has seen

  /// Whether `other`, which is the peer's, remembers a later state of this copy.
  bool is_behind_memory_of(const WriteCount& other) const {
    return id == other.peer_id && count < other.peer_count;
  }

  bool operator==(const WriteCount&) const = default;
};

/// One line. Parsing gives nothing for another version, or without an id and a count.
std::string to_text(const WriteCount& count);
std::optional<WriteCount> parse_write_count(std::string_view text);

}  // namespace systole::mirror
