#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tests/policy/properties/takeover/lives.h"

/// A cluster in which the resource "db" may run on the node "old", and prefers the node "new".
/// The node "host" runs the connection or the machine of "old", if that is no cluster node.
namespace systole::properties::takeover {

struct Shape {
  std::string_view name;
  bool is_grouped = false;  ///< "db" is the second member of a group
  bool is_promotable = false;
  bool has_replica = false;  ///< an unpromoted instance runs on "new"
  bool notifies = false;
  bool migrates = false;
  std::string_view single_clone = {};  ///< globally-unique of a clone with one instance

  bool is_clone() const { return is_promotable || !single_clone.empty(); }
};

/// The state of the node "old".
struct Place {
  enum class Kind : std::uint8_t { kCluster, kRemote, kGuest };
  std::string_view name;
  Kind kind = Kind::kCluster;
  std::string_view state = {};           ///< attributes of its `node_state`; empty: it is online
  std::string_view attribute = {};       ///< a node attribute that is set
  std::string_view host_state = {};      ///< like `state`
  std::string_view host_attribute = {};  ///< like `attribute`
  std::string_view meta_name = {};       ///< of the connection or the machine
  std::string_view meta_value = {};
  std::string_view failed = {};  ///< the connection or the machine whose monitor has failed

  bool is_deleted = false;  ///< the connection or the machine
  bool reconnects_later = false;

  /// Whether the controller still waits for the results of its operations there.
  bool answers() const { return state.empty() && host_state.empty() && failed.empty(); }
};

/// One thing that the administrator has configured.
struct Choice {
  std::string_view name;
  std::string_view on_fail = {};
  std::string_view meta_name = {};  ///< of the outermost resource
  std::string_view meta_value = {};
  bool has_unmanaged_dependent = false;  ///< it runs on "old", so "db" cannot stop there
  bool has_fencing = true;
  std::string_view no_quorum_policy = {};  ///< if it is set, the partition has no quorum
};

/// What has happened to "db" on each node.
struct Past {
  Life on_old;
  Life on_new = Life().probe(7);
  Life on_host = Life().probe(7);
};

struct Setting {
  const Past& past;
  const Shape& shape;
  const Place& place;
  const Choice& choice;
  bool is_banned = false;  ///< from "old"

  /// False if no cluster can get there, or if the configuration gives up the promise.
  bool is_possible() const;
  std::string name() const;
  std::string cib() const;
};

std::vector<Past> all_pasts(const Shape& shape);
const std::vector<Shape>& all_shapes();
const std::vector<Place>& all_places();
const std::vector<Choice>& all_choices();

}  // namespace systole::properties::takeover
