#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/observer/follow/core/ports.h"
#include "crmd/observer/follow/core/verdict.h"

namespace systole::observer::follow {

/// The most content or rows in one message. Each node waits for an answer before it asks again, so
/// a message of the cluster never queues behind more than this.
inline constexpr std::size_t kMostMessageBytes = 48 << 10;
inline constexpr std::chrono::seconds kAnswerLimit{20};

/// What a node announces whenever it changes.
struct Status {
  NodeFacts facts{};
  Scope scope{};           ///< what its ledger is complete for
  std::uint64_t last = 0;  ///< the number of its last version
  bool is_scanning = true;
  bool is_recording = false;
  std::size_t waiting = 0;                ///< its changes that are no versions yet
  std::set<std::string> first_waiting{};  ///< some of their keys

  bool operator==(const Status&) const = default;
};

/// Keeps a copy of the other nodes' versions in the ledger.
///
/// A copy is fetched anew whenever a node joins. Nothing tells whether the node has returned to a
/// snapshot meanwhile, and then its numbers would mean other versions.
class Peers {
 public:
  struct Peer {
    Status status{};
    std::uint64_t copied = 0;  ///< the number of the last version that has arrived
    std::chrono::milliseconds asked_until{};
    bool is_known = false;  ///< the copy has been complete since its last scan

    bool is_current() const { return is_known && copied == status.last && !status.is_recording; }
  };
  /// What a message has changed.
  struct News {
    std::vector<std::string> keys{};
    bool has_new_facts = false;
    bool has_new_peer = false;  ///< one has become known
  };

  /// `outbox` gets the messages to all nodes.
  Peers(Ledger& ledger, std::vector<std::string>& outbox) : ledger_(ledger), outbox_(outbox) {}

  /// By node. These are the members of the group that have announced themselves.
  const std::map<std::string, Peer>& all() const { return peers_; }
  /// Whether another node is known to have changed the key again.
  bool is_waiting(const std::string& key) const;
  /// Empty for a member that has not announced itself.
  std::string node_of(const std::string& member) const;

  /// Announces `own` if it has changed, and asks for the versions that are missing.
  void update(const Status& own, Now now);
  /// Makes the next update() tell the others to fetch everything again.
  void greet() { announced_.reset(); }
  void forget(const std::string& member);
  /// Ignores the messages of other kinds. `member` is the same for all messages of one process.
  News receive(const std::string& member, std::string_view message);

 private:
  void read_status(const std::string& member, std::string_view message, News& news);
  void read_versions(Peer& peer, std::string_view message, News& news);
  void send_versions(const std::string& to, const std::string& after);

  Ledger& ledger_;
  std::vector<std::string>& outbox_;
  std::string own_name_;
  std::optional<Status> announced_;
  std::map<std::string, std::string> nodes_;  ///< by member
  std::map<std::string, Peer> peers_;
};

}  // namespace systole::observer::follow
