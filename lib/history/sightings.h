#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "lib/history/event.h"
#include "lib/history/source.h"

namespace systole::history {

/// Whether the node was back, with a new boot, before Corosync had given it up. Its loss is then
/// recorded just before its join, and NodeChange::detection is only an upper limit.
bool is_unseen_boot(const NodeChange& change);

/// The last thing that the history knows of each node. A history has the events of all partitions,
/// which contradict each other; this says whose word counts for which node.
class Sightings {
 public:
  struct Node {
    Time seen = kEarliest;    ///< when it last showed that it works
    Time joined = kLatest;    ///< when it last joined a partition
    bool is_remote = true;    ///< no event has named it as a member of Corosync
    bool is_quorate = true;   ///< its partition has quorum
    bool is_missing = false;  ///< it was lost, and no partition has had it since
    bool is_sought = false;   ///< its services are in doubt until it shows that it works
    std::vector<std::string> partition{};  ///< empty if that is not known
    std::vector<std::string> lost_by{};    ///< the partition that has lost it, until it joins
    /// While `seen` has this value, the node may be gone although nobody has reported that.
    std::optional<Time> suspect_if_seen{};

    /// Whether another node would report its loss at once.
    bool is_watched() const { return is_quorate && !is_missing && partition.size() != 1; }
  };

  Node& operator[](const std::string& name) { return nodes_[name]; }
  const std::map<std::string, Node>& all() const { return nodes_; }

  /// Call it after the change has been applied to the services.
  void add(const NodeChange& change, Time time);
  void add(const RollCall& call, Time time);
  /// Nothing is known of the nodes after a gap that ends at `time`.
  void forget(Time time);

  /// A node that starts alone is linked to no other event, so its clock may put that anywhere.
  bool is_out_of_place(const NodeChange& change);
  /// The node has started alone. If that event is in its place after all, its partners are gone.
  void suspect_partners(const std::string& node);
  /// Whether another partition works beside that of the node. Its recorders cover the time in which
  /// the node and all its partners may have gone without an event.
  bool is_apart(const std::string& node) const;
  /// Whether the node that `change` has lost is known to work in another partition.
  bool works_elsewhere(const NodeChange& change);
  /// Whether `change` shows that its member has been working. One that it has lost is only back.
  bool vouches_for(const NodeChange& change, const std::string& member);
  /// The nodes that were with the node that joins in `change`, and have not noticed it go.
  std::vector<std::string> left_behind(const NodeChange& change) const;
  /// The nodes that were with a member of `call`, and have gone without an event.
  std::vector<std::string> left_behind(const RollCall& call) const;
  /// Whether the status in the partition of `reporter` is current for `node`.
  bool sees(const std::string& reporter, const std::string& node);

 private:
  std::map<std::string, Node> nodes_;
};

}  // namespace systole::history
