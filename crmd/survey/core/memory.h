#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "crmd/survey/core/profile.h"
#include "lib/base/result.h"

namespace systole::observer {

/// The most files of one service that are remembered, and the most that are compared.
inline constexpr std::size_t kMostFiles = 5000;
inline constexpr std::string_view kTooManyFiles =
    "it uses more than 5,000 files outside its mounts";

enum class Access : std::uint8_t { kRead, kWrite };

/// The files that a service was seen to use, each with the id of a member that has used it.
struct Usage {
  using Paths = std::map<std::string, std::string, std::less<>>;

  Paths read{};
  Paths written{};  ///< opened for writing; none of them is also in `read`
  Paths log_folders{};

  /// Skips a file that does not matter, and any file beyond the limit.
  void note(std::string_view path, Access access, const std::string& member);
  void merge(const Usage& other, const std::string& member);
  bool is_full() const { return read.size() >= kMostFiles; }
  bool operator==(const Usage&) const = default;
};

/// The last password of an account that this node has seen.
struct PasswordRecord {
  std::string day;          ///< of its change, from /etc/shadow
  std::string fingerprint;  ///< of its hash; it never leaves the node
  int changes = 0;          ///< seen on that day

  bool operator==(const PasswordRecord&) const = default;
};
using PasswordRecords = std::map<std::string, PasswordRecord>;

/// What a node has learnt about one service. It is stored, and is only an aid: without it, the
/// observer learns again.
struct Memory {
  Usage usage{};
  /// Since when each package has had another version than on the serving node.
  std::map<std::string, UnixTime> differing_since{};
  PasswordRecords passwords{};

  bool operator==(const Memory&) const = default;
};

std::string to_text(const Memory& memory);
/// kVersion for the format of a later release. Damaged text gives an empty memory.
base::Result<Memory> parse_memory(std::string_view text);

}  // namespace systole::observer
