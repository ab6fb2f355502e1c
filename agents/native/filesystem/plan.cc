#include "agents/native/filesystem/plan.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <utility>
#include "lib/base/strings.h"

namespace systole::native::filesystem {
namespace {

enum class Owner {
  kOther,
  kDirectory,  ///< the resource's mount, or one below or over it
  kElsewhere,  ///< the resource's too, but at another place
};

struct Node {
  size_t space = 0;
  const Mount* mount = nullptr;
  Node* parent = nullptr;
  std::vector<Node*> children = {};
  Owner owner = Owner::kOther;

  bool is_owned() const { return owner != Owner::kOther; }
  bool is_cover() const { return parent != nullptr && parent->mount->target == mount->target; }

  /// The path of the mount point within the parent's file system.
  std::string place() const {
    const Mount& base = *parent->mount;
    const size_t skipped =
        base.target == "/" ? 0 : std::min(base.target.size(), mount->target.size());
    return base::cat(base.root == "/" ? "" : base.root,
                     is_cover() ? "" : mount->target.substr(skipped));
  }
};

/// The node and all below it, parents first.
std::vector<Node*> tree_of(Node& top) {
  std::vector<Node*> nodes = {&top};
  for (size_t next = 0; next < nodes.size(); ++next) {
    for (Node* child : nodes[next]->children) {
      // A table that was read during a move could contain a cycle.
      if (child != &top) nodes.push_back(child);
    }
  }
  return nodes;
}

/// The node's parent, that one's parent, and so on.
std::vector<const Node*> ancestors_of(const Node& node) {
  std::vector<const Node*> found;
  for (const Node* up = node.parent; up != nullptr; up = up->parent) {
    if (std::ranges::find(found, up) != found.end()) break;
    found.push_back(up);
  }
  return found;
}

class Planner {
 public:
  Planner(const Namespaces& spaces, const Claim& claim) : spaces_(spaces), claim_(claim) {
    for (size_t space = 0; space < spaces.size(); ++space) {
      for (const Mount& mount : spaces[space].table) nodes_.push_back({space, &mount});
    }
    std::map<std::pair<size_t, int>, Node*> by_id;
    for (Node& node : nodes_) by_id[{node.space, node.mount->id}] = &node;
    for (Node& node : nodes_) {
      const Mount& mount = *node.mount;
      const auto parent = by_id.find({node.space, mount.parent});
      if (parent != by_id.end() && parent->second != &node) {
        node.parent = parent->second;
        node.parent->children.push_back(&node);
      }
      for (const int group : {mount.peer_group, mount.master, mount.propagate_from}) {
        if (group != 0) listeners_[group].push_back(&node);
      }
      if (claim.is_attached && node.space == 0 && mount.id == claim.mount.id) own_ = &node;
    }
    if (own_ != nullptr) beneath_ = ancestors_of(*own_);
  }

  Plan run() {
    for (Node& node : nodes_) {
      if (!claim_.known.empty() && claim_.known.contains(key_of(node))) take(node);
    }
    if (own_ != nullptr) take_tree_and_copies();
    for (Node& top : nodes_) {
      if (!claim_.images.contains(top.mount->number)) continue;
      for (Node* node : tree_of(top)) take(*node);
    }
    if (claim_.owns_file_system) {
      take_other_mounts();
    } else {
      leave_copies_with_submounts();
    }
    Plan plan;
    for (const Node& node : nodes_) {
      if (node.is_owned()) {
        plan.mounts.push_back(*node.mount);
        plan.keys.insert(key_of(node));
      } else if (claim_.owns_file_system && node.space == 0 && is_same_file_system(node)) {
        plan.sibling = *node.mount;
        if (node.mount->type == "btrfs" && !has_other_owner(node)) plan.stranger = *node.mount;
      }
    }
    plan.steps = steps();
    return plan;
  }

 private:
  std::string key_of(const Node& node) const {
    const Mount& mount = *node.mount;
    return base::cat(spaces_[node.space].name, " ", mount.id, " ", mount.number, " ", mount.root,
                     " ", mount.target);
  }

  bool is_same_file_system(const Node& node) const {
    return node.mount->number == claim_.mount.number && node.mount->type == claim_.mount.type;
  }

  bool is_beneath(const Node& node) const {
    return std::ranges::find(beneath_, &node) != beneath_.end();
  }

  bool is_spared(const Node& node) const {
    return node.space == 0 && (claim_.spared.contains(node.mount->id) || is_beneath(node));
  }

  void take(Node& node) const {
    if (!node.is_owned() && !is_beneath(node)) node.owner = Owner::kElsewhere;
  }

  /// The other mounts to which an unmount of `node` propagates.
  std::vector<Node*> followers_of(const Node& node) const {
    std::vector<Node*> followers;
    if (node.parent == nullptr) return followers;
    const std::string place = node.place();
    std::vector<int> groups = {node.parent->mount->peer_group};
    std::set<const Node*> seen = {node.parent};
    for (size_t next = 0; next < groups.size(); ++next) {
      const auto listeners = listeners_.find(groups[next]);
      if (listeners == listeners_.end()) continue;
      for (const Node* listener : listeners->second) {
        if (!seen.insert(listener).second) continue;
        const int group = listener->mount->peer_group;
        if (std::ranges::find(groups, group) == groups.end()) groups.push_back(group);
        std::ranges::copy_if(listener->children, std::back_inserter(followers),
                             [&](const Node* child) { return child->place() == place; });
      }
    }
    return followers;
  }

  /// Whether the mount is older than all of the resource's mounts under it. It was there first
  /// then, and the kernel has slid propagated copies under it.
  static bool predates_resource(const Node& node) {
    return std::ranges::none_of(ancestors_of(node),
                                [&](const Node* up) { return up->is_owned() && up < &node; });
  }

  void take_tree_and_copies() {
    const std::vector<Node*> tree = tree_of(*own_);
    for (Node* node : tree) node->owner = Owner::kDirectory;
    for (const Node* node : tree) {
      for (Node* follower : followers_of(*node)) {
        const bool is_copy = follower->mount->number == node->mount->number &&
                             follower->mount->root == node->mount->root;
        const bool is_on_copy = follower->parent->is_owned() && !predates_resource(*follower);
        if (is_copy && (node == own_ || is_on_copy)) take(*follower);
      }
    }
  }

  /// The kernel leaves such a copy in place, and it does not block the unmount.
  void leave_copies_with_submounts() {
    for (const Node& node : nodes_) {
      if (node.is_owned() || node.is_cover()) continue;
      for (Node* up = node.parent; up != nullptr && up->owner == Owner::kElsewhere;
           up = up->parent) {
        up->owner = Owner::kOther;
        if (up->is_cover()) break;
      }
    }
  }

  bool derives_from_own(const Mount& mount) const {
    const int group = claim_.mount.peer_group;
    return group != 0 && (mount.peer_group == group || mount.master == group);
  }

  /// Whether another resource or an earlier mount accounts for a mount of the file system. It does
  /// not account for further mounts of the resource's data, unless its own directory is nearer.
  bool has_other_owner(const Node& node) const {
    const std::string& own_root = claim_.mount.root;
    return std::ranges::any_of(nodes_, [&](const Node& other) {
      if (other.space != 0 || other.is_owned() || !is_same_file_system(other)) return false;
      if (!is_spared(other) && !claim_.earlier.contains(other.mount->id)) return false;
      return !is_within(node.mount->root, own_root) ||
             (is_within(node.mount->root, other.mount->root) &&
              is_within(other.mount->root, own_root));
    });
  }

  /// The directories of the file system that others have mounted in the agent's namespace.
  std::vector<const Mount*> siblings() const {
    std::vector<const Mount*> found;
    for (const Node& node : nodes_) {
      if (node.space != 0 || node.is_owned() || !is_same_file_system(node)) continue;
      const Mount& mount = *node.mount;
      const bool is_other_subvolume =
          mount.subvolume != claim_.mount.subvolume && !derives_from_own(mount);
      if (is_spared(node) || is_other_subvolume || !is_within(mount.root, claim_.mount.root)) {
        found.push_back(&mount);
      }
    }
    return found;
  }

  /// Whether the node lies on top of a mount of the file system, also with others in between.
  bool covers_file_system(const Node& node) const {
    return std::ranges::any_of(ancestors_of(node), [&](const Node* under) {
      return under->mount->target == node.mount->target && is_same_file_system(*under);
    });
  }

  /// A cover outside of the directory stays if propagation can remove the mount under it. It also
  /// stays if it was there first, and the kernel has slid a propagated copy under it.
  bool must_uncover(const Node& covered, const Node& cover) const {
    const bool can_propagate = has_proxy(covered) && covered.children.size() == 1;
    return own_ == nullptr && !can_propagate && &covered < &cover;
  }

  void take_other_mounts() {
    const std::vector<const Mount*> others = siblings();
    for (Node& node : nodes_) {
      const Mount& mount = *node.mount;
      if (!is_same_file_system(node) || !is_within(mount.root, claim_.mount.root)) continue;
      // A mount that shows data of both belongs to the one whose directory is nearer.
      const auto belongs_to = [&](const Mount* other) {
        if (other == &mount) return true;
        if (derives_from_own(mount) && !derives_from_own(*other)) return false;
        return is_within(mount.root, other->root) && is_within(other->root, claim_.mount.root);
      };
      if (std::ranges::none_of(others, belongs_to)) take(node);
    }
    for (Node& top : nodes_) {
      if (top.owner != Owner::kElsewhere || !is_same_file_system(top)) continue;
      for (Node* node : tree_of(top)) {
        if (node == &top || !node->parent->is_owned() || is_spared(*node)) continue;
        if (!covers_file_system(*node) || must_uncover(*node->parent, *node)) take(*node);
      }
    }
  }

  const Mount* visible_at(const Node& node) const {
    return containing_mount(spaces_[node.space].table, node.mount->target);
  }

  /// Whether the node's parent can be given a peer, from which an unmount then propagates.
  bool has_proxy(const Node& node) const {
    const Node* parent = node.parent;
    return parent != nullptr && (parent->mount->peer_group != 0 || parent->is_owned()) &&
           visible_at(*parent) == parent->mount;
  }

  /// The mounts of others that the kernel would remove together with the node.
  std::vector<Node*> victims_of(const Node& node) const {
    std::vector<Node*> victims = followers_of(node);
    // A submount protects its parent only while it is there. The submounts of a cover go first, and
    // their unmounts can propagate to it.
    const auto protects = [&](const Node* child) {
      if (child->is_cover()) return false;
      return !node.is_cover() || std::ranges::none_of(node.children, [&](const Node* own) {
        const std::vector<Node*> followers = followers_of(*own);
        return std::ranges::find(followers, child) != followers.end();
      });
    };
    std::erase_if(victims, [&](const Node* each) {
      return each->is_owned() || std::ranges::any_of(each->children, protects);
    });
    return victims;
  }

  /// Whether the node can be unmounted by its path without harm, once it is the topmost there.
  bool is_harmless(const Node& node) const {
    const std::vector<Node*> victims = victims_of(node);
    if (victims.empty() || &node == own_) return true;
    // Only a parent that is the resource's may be isolated. On a copy that stays, the unmount of a
    // submount would propagate to the original.
    if (!node.is_cover()) {
      return node.parent->is_owned() || claim_.images.contains(node.mount->number);
    }
    // No path leads to the parent of a cover, so that one cannot be isolated.
    const Node* bottom = node.parent;
    while (bottom->is_cover() && bottom->parent->is_owned() && bottom != &node)
      bottom = bottom->parent;
    if (has_proxy(*bottom) && bottom->children.size() == 1) return false;
    // The table lists an original before its copies.
    return std::ranges::none_of(
        victims, [&](const Node* each) { return each->space == node.space && each < &node; });
  }

  /// Whether the node's path leads to it, once the resource's mounts on top of it are gone.
  bool is_reachable(const Node& node) const {
    const Mount* visible = visible_at(node);
    for (const Node* layer = &node; layer->is_owned() && is_harmless(*layer);) {
      if (layer->mount == visible) return true;
      const auto cover = std::ranges::find_if(layer->children, &Node::is_cover);
      if (cover == layer->children.end() || *cover == &node) break;
      layer = *cover;
    }
    return false;
  }

  static bool are_on_peers(const Node& one, const Node& other) {
    return one.parent->mount->peer_group == other.parent->mount->peer_group;
  }

  /// Whether both show the same directory on the same mount point, as a recursive bind mount leaves
  /// them. They need not be linked by propagation any more.
  static bool are_clones(const Node& one, const Node& other) {
    return one.mount->number == other.mount->number && one.mount->root == other.mount->root &&
           one.parent != nullptr && other.parent != nullptr &&
           one.parent->mount->number == other.parent->mount->number && one.place() == other.place();
  }

  /// Whether the mount was made on the resource, so that all its followers are mere copies. A table
  /// lists an original before its copies, but nothing tells the order between two namespaces.
  bool began_in_resource(const Node& node, const std::vector<Node*>& followers) const {
    const Node* first = &node;
    for (const Node& other : nodes_) {
      if (other.space == node.space && &other < first && are_clones(node, other)) first = &other;
    }
    for (const Node* follower : followers) {
      if (follower->space == node.space) first = std::min(first, follower);
    }
    return node.space == 0 && first->is_owned() &&
           std::ranges::all_of(followers, [&](const Node* each) {
             const bool is_copy =
                 each->mount->number == node.mount->number && each->mount->root == node.mount->root;
             return each->is_owned() ||
                    (is_copy && (each->space == 0 || !are_on_peers(node, *each)));
           });
  }

  /// Adds the mounts that the step removes by propagation to `removed`.
  Step step_for(const Node& node, std::set<const Node*>& removed) const {
    Step step{.space = node.space, .mount = *node.mount, .is_in_root = node.mount->target == "/"};
    for (const Node* up : ancestors_of(node)) {
      if (up->is_owned() && up->mount->target == "/") step.is_in_root = true;
    }
    const std::vector<Node*> followers = followers_of(node);
    if (!std::ranges::all_of(followers, &Node::is_owned) && node.parent->is_owned() &&
        !node.is_cover() && (claim_.is_stuck || !began_in_resource(node, followers))) {
      step.isolate = *node.parent->mount;
    } else if (!step.is_in_root) {
      for (const Node* follower : followers) {
        if (!claim_.is_stuck || are_on_peers(node, *follower)) removed.insert(follower);
      }
    }
    removed.insert(&node);
    return step;
  }

  std::vector<Step> steps() const {
    std::multimap<ptrdiff_t, const Node*, std::greater<>> by_depth;
    for (const Node& node : nodes_) {
      if (!node.is_owned()) continue;
      by_depth.emplace(std::ranges::count_if(ancestors_of(node), &Node::is_owned), &node);
    }
    std::vector<Step> steps;
    std::set<const Node*> removed;
    for (const auto& [depth, node] : by_depth) {
      if (!removed.contains(node) && is_reachable(*node)) steps.push_back(step_for(*node, removed));
    }
    for (const auto& [depth, node] : by_depth) {
      if (removed.contains(node) || !has_proxy(*node) || !is_harmless(*node)) continue;
      if (!std::ranges::all_of(node->children, &Node::is_cover)) continue;
      steps.push_back(step_for(*node, removed));
      steps.back().through = *node->parent->mount;
    }
    return steps;
  }

  const Namespaces& spaces_;
  const Claim& claim_;
  std::vector<Node> nodes_;
  /// The members and the slaves of each peer group.
  std::map<int, std::vector<const Node*>> listeners_;
  Node* own_ = nullptr;
  std::vector<const Node*> beneath_;  ///< the mounts on which the resource's mount lies
};

}  // namespace

Plan make_plan(const Namespaces& spaces, const Claim& claim) {
  return Planner(spaces, claim).run();
}

}  // namespace systole::native::filesystem
