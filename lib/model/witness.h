#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace systole::model {

/// A witness is a third machine with one record: which of two nodes may go on alone, and which
/// copies of each mirror are current. The guard of each node talks to it. doc/internals/witness.md
/// has the rules.

/// The cluster property with the witness's URLs. The fencers use the witness only while it is set,
/// so it is set after both guards work, and deleted before they stop.
inline constexpr std::string_view kWitnessProperty = "fence-witness";

/// With this meta attribute, the user confirms that a program writes shared data only to a mirror.
inline constexpr std::string_view kWitnessConsent = "writes-only-to-mirror";

/// The transient node attribute with a WitnessReport. The node's fencer publishes it.
inline constexpr std::string_view kWitnessAttribute = "#systole-witness";

/// The values of WitnessReport::trouble. With any of them, the node cannot take the record.
namespace witness_trouble {
inline constexpr std::string_view kNoGuard = "no-guard";  ///< not running, or not configured
inline constexpr std::string_view kUnarmed = "unarmed";   ///< a set-up or removal is unfinished
inline constexpr std::string_view kSilent = "silent";     ///< no answer in time
inline constexpr std::string_view kRefused = "refused";   ///< TLS or a permission has failed
inline constexpr std::string_view kMissing = "missing";   ///< no record, or an unreadable one
inline constexpr std::string_view kRolledBack = "rolled-back";
inline constexpr std::string_view kReadOnly = "read-only";  ///< it is full, or too slow to write
/// Another machine with this node's name has the better claim to the record.
inline constexpr std::string_view kDisplaced = "displaced";
}  // namespace witness_trouble

/// What the guard of one node knows.
struct WitnessReport {
  std::string id{};       ///< of the record; both nodes must have the same
  std::string trouble{};  ///< empty if the witness works
  std::string holder{};   ///< the name in the record when it was last read; empty for nobody
  bool is_sole = false;   ///< it may go on alone, and its peer may not
  /// It is not sole, and has no writes that its peer lacks. A set-up needs this on both nodes.
  bool is_clear = false;
  /// It may not go on alone: the record names the peer, or it has promised that to the peer.
  bool is_barred = false;
  bool is_stale = false;  ///< every service has a mirror, and no copy here is known to be current
  /// It has services but no lease: their addresses are gone, and their units are frozen.
  bool is_held = false;
  bool hears_peer = false;                ///< the peer's guard answers
  std::optional<std::int64_t> expires{};  ///< the first end of a certificate, in Unix time
  /// The mirrors whose copy on this node is not listed as current, separated by commas.
  std::string unlisted{};
  /// The peer may serve without a lease, although this node's CIB says that it needs one.
  bool is_peer_unleased = false;
  /// The interface that has the route to the witness and all links of Corosync, if the addresses
  /// that this node leases are on another one.
  std::string shared_link{};
  bool has_clone = false;  ///< another machine uses the witness under this node's name

  bool is_listed(std::string_view mirror) const;

  bool operator==(const WitnessReport&) const = default;
};

/// The version, and then words: "1 id=4f1c holder=node1 sole expires=2114380800".
std::string to_text(const WitnessReport& report);

/// Nothing for another version. It skips unknown words.
std::optional<WitnessReport> parse_witness_report(std::string_view text);

/// Why a node with this report does not go on alone, as a clause. Empty if nothing prevents it.
std::string witness_obstacle(const WitnessReport& report);

/// What the fencer, the mirrors and the commands ask of the guard. They repeat a request several
/// times a second for as long as they want it.
enum class GuardRequest : std::uint8_t {
  kTake,        ///< yes when this node is sole
  kWriteAlone,  ///< yes when this node has the only listed copy of a mirror
  kOutwait,     ///< yes when this node is sole, and the peer has had its time to return
  kDepose,      ///< yes when the peer's lease has ended, too; the peer then counts as fenced
  kOverride,    ///< a person says that this node, or its copy of a mirror, is to go on
  kGoodbye,     ///< the cluster stops on this node; yes when the node that goes on can do so
};

}  // namespace systole::model
