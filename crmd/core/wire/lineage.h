#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "lib/base/duration.h"
#include "lib/base/ids.h"
#include "lib/cib/version.h"

namespace systole::crmd {

/// The ancestry of a configuration: the changes that users and agents have made to it. What the
/// cluster writes on its own when nodes boot, join or are fenced does not count.
///
/// It is persisted with the configuration and sent in each summary. Versions and generations
/// cannot do its job, because two partitions without a common node count them independently.
struct Lineage {
  /// Identifies one request to change the configuration.
  struct Request {
    base::NodeNumber sender;
    std::uint64_t id = 0;

    auto operator<=>(const Request&) const = default;
  };

  /// The changes that were applied after one round of agreement. All members start the round with
  /// the same configuration, so a lineage that has a branch also has everything before it.
  struct Branch {
    std::string id;  ///< unique to the round
    /// Number of changes by sender. A single count would not be enough: while a partition forms,
    /// Corosync can deliver different last messages to the two sides.
    std::map<base::NodeNumber, std::uint64_t> changes;
    /// The first and the last kEdgeRequests changes, in order. A request that is on its way during
    /// a split can be applied in a different round on each side, and is still one change.
    std::vector<Request> edges{};

    bool operator==(const Branch&) const = default;
  };

  /// Older branches are dropped. A node that has missed more is treated as having diverged.
  static constexpr std::size_t kMaxBranches = 500;
  static constexpr std::size_t kEdgeRequests = 4;

  /// Digest of the user's part of the configuration when recording began, or when a node of
  /// release 1 last had it. Empty if release 1, which records no lineage, wrote or sent the stamp.
  std::string origin;
  std::vector<Branch> branches;  ///< oldest first
  /// The version after the last recorded change, or that of the origin.
  cib::Version head;
  /// The last change was made with quorum.
  bool quorate = false;
  /// The configuration is the origin, and a node of release 1 may hold a descendant of it.
  bool shared_with_release_one = false;
  /// The origin is presumed to descend from what release 1 had at lower versions than this.
  cib::Version supersedes;
  /// Wall-clock time at which a working, quorate partition last changed this configuration or
  /// fenced a node. It only grows, also when clocks disagree.
  base::Milliseconds active_at{};
  /// The last generation that more than half of the configured nodes established for this
  /// configuration. Two such majorities share a node, so the higher number is the later one,
  /// whatever the clocks say. It is 0 from the moment that a smaller partition with quorum changes
  /// it or fences a node, or a member has no such number, until all nodes meet. Members may differ
  /// in it while their node lists do. fields() leaves it out, because release 0.2 does not know it.
  std::uint64_t majority_generation = 0;

  bool operator==(const Lineage&) const = default;
};

/// Records one change that was applied in the round `branch`.
void record_change(Lineage& lineage, const std::string& branch, Lineage::Request request);

/// Whether `a` has every recorded change of `b`. `b_digest` is the digest of the user's part of
/// b's current configuration; it relates lineages that started independently from equal content.
bool contains(const Lineage& a, const Lineage& b, const std::string& b_digest);

/// Whether `a` probably descends from `b` through changes that release 1 made. Only the versions
/// tell that.
bool presumably_contains(const Lineage& a, const Lineage& b);

template <typename Codec>
void fields(Codec& codec, Lineage::Request& v) {
  codec(v.sender, v.id);
}

template <typename Codec>
void fields(Codec& codec, Lineage::Branch& v) {
  codec(v.id, v.changes, v.edges);
}

template <typename Codec>
void fields(Codec& codec, Lineage& v) {
  codec(v.origin, v.branches, v.head, v.quorate, v.shared_with_release_one, v.supersedes,
        v.active_at);
}

}  // namespace systole::crmd
