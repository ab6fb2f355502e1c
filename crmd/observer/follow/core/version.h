#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Lets changes follow from one node to the others (decision 0088).
///
/// A key names one thing that the nodes compare. It is an absolute path, or an entry of a table in
/// /etc: "user:NAME", "group:NAME", "member:GROUP:USER" or "host:NAME".
namespace systole::observer::follow {

/// Seconds since the epoch.
using UnixTime = std::int64_t;

struct Now {
  std::chrono::milliseconds boot{};  ///< for all waits
  UnixTime wall = 0;
};

/// A larger file is copied only on request.
inline constexpr std::int64_t kLargestFollowing = std::int64_t{256} << 20;

/// What has to be equal on all nodes.
struct State {
  enum class Kind : char { kAbsent = '-', kFile = 'f', kFolder = 'd', kLink = 'l', kEntry = 'e' };

  Kind kind = Kind::kAbsent;
  std::string digest{};  ///< of the content; a link's content is its target
  std::string owner{};   ///< "root:adm"
  std::uint32_t mode = 0;
  std::string attributes{};  ///< capabilities and access control lists

  bool exists() const { return kind != Kind::kAbsent; }
  bool operator==(const State&) const = default;
};

/// One state of one key, and how it came about. The default value stands for a key that a node has
/// never had.
///
/// A version names its ancestors instead of counting changes. A node that returns to a snapshot
/// would use the same counts again for other contents.
struct Version {
  /// The values are stored.
  enum Flag : std::uint32_t {
    kFound = 1U << 0,    ///< it was there when the comparison began, so its age is unknown
    kForced = 1U << 1,   ///< a command has chosen it
    kOlder = 1U << 2,    ///< it may come from a backup or from another disk
    kSuspect = 1U << 3,  ///< a service failed on its node soon after the change
    kData = 1U << 4,     ///< a service has written it; the state has no digest
    kDefault = 1U << 5,  ///< a package has installed or generated it
    kOwned = 1U << 6,    ///< the package lists this very path
    kJob = 1U << 7,      ///< it has a cron job that would run on every node that has it
    kLost = 1U << 8,     ///< a node without a service has deleted it, and changed nothing beside it
    kMachineCode = 1U << 9,  ///< it is for the processor of its node, as a program is
    kUntested = 1U << 10,    ///< it is a setting of a service that only another node was running
  };

  std::uint64_t id = 0;
  std::vector<std::uint64_t> ancestors{};  ///< the versions that it replaces, the newest first
  State state{};
  std::uint32_t flags = 0;
  std::int64_t size = 0;      ///< of the content
  UnixTime modified = 0;      ///< the file's own time, or that of its deletion
  std::string neutral{};      ///< a digest without what may differ, such as the node's name
  std::string named_nodes{};  ///< the nodes that the content names, separated by blanks
  std::string package{};
  std::string author{};  ///< the node that has made it
  UnixTime made = 0;
  std::string earlier_digest{};  ///< of the version before
  int unrest = 0;                ///< grows while the key is changed back and forth
  std::string system_owner{};    ///< what a node needs to create the owner; see tables.h

  bool has(Flag flag) const { return (flags & flag) != 0; }
  bool replaces(const Version& other) const;
  bool names(std::string_view node) const;
  bool operator==(const Version&) const = default;
};

/// One row of lib/model/rows.h, which begins with the key.
std::string to_row(std::string_view key, const Version& version);

struct KeyedVersion {
  std::string key;
  Version version;
};

/// Nothing unless the row has a valid key, id and kind.
std::optional<KeyedVersion> parse_version_row(std::string_view text);

/// Whether it is a path without empty parts, "." and "..", or an entry with a plain name.
bool is_valid_key(std::string_view key);

/// "the account ann" for "user:ann". A path stays as it is.
std::string title_of(std::string_view key);

/// The rule and the subject of a finding about the key; see lib/model/readiness.h.
std::pair<std::string_view, std::string_view> finding_name(std::string_view key);

}  // namespace systole::observer::follow
