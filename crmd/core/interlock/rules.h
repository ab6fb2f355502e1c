#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "lib/xml/element.h"

/// What the configuration allows (rule 2). It is read without the planner, so that a mistake there
/// cannot raise a limit. Where a value depends on a rule expression, the most permissive one
/// counts.
namespace systole::crmd::interlock {

inline constexpr std::size_t kUnlimited = std::numeric_limits<std::size_t>::max();

struct Agent {
  std::string standard;
  std::string provider;
  std::string type;

  bool operator==(const Agent&) const = default;
};

/// Of one primitive, with all its instances.
struct ResourceRule {
  Agent agent;
  std::size_t most_active = 1;
  std::size_t most_promoted = 1;
  bool promotable = false;
  bool bundled = false;       ///< it runs only inside its containers
  bool unique = false;        ///< each numbered instance is a service of its own
  bool needs_fencing = true;  ///< otherwise unreachable machines and quorum do not count
  bool gated = true;          ///< false for a resource that only watches its container
  bool ignores_failed_stop = false;
  bool ignores_failed_probe = false;
  bool unmanaged = false;  ///< by maintenance or is-managed=false; rule expressions do not count

  // The gate does not use these three; see crmd/core/operations/failed_stops.h.
  bool has_stop_policy = false;              ///< its stop may have on-fail=fence or on-fail=block
  std::chrono::milliseconds stop_timeout{};  ///< the longest that is configured, or 0
  std::uint64_t text_hash = 0;               ///< of the primitive and its template

  bool restricts_discovery = false;
  // These come only from constraints that name their node.
  std::set<std::string> undiscovered_on;
  std::set<std::string> only_discovered_on;
  std::set<std::string> excluded_from;  ///< banned there, and never probed

  bool is_discovered_on(const std::string& node) const {
    return !undiscovered_on.contains(node) &&
           (only_discovered_on.empty() || only_discovered_on.contains(node));
  }
};

/// Of a remote node, a guest or a bundle's node.
struct RemoteRule {
  std::string machine;  ///< the resource that runs the guest; empty for a remote node
  /// The primitives that may run there until a probe shows otherwise (rule 16).
  std::set<std::string> candidates;
};

struct Rules {
  bool enforced = true;
  bool ignores_quorum = false;
  bool startup_fencing = true;
  std::map<std::string, ResourceRule, std::less<>> resources;
  std::map<std::string, ResourceRule, std::less<>> addresses;  ///< of bundles, by the bundle's id
  ResourceRule unconfigured;
  std::map<std::string, RemoteRule> remotes;
  std::set<std::string> nodes_in_maintenance;
  std::set<std::string> voters;  ///< the cluster nodes that can run no service (rule 20)

  /// Null if the resource is not configured. `id` may have the number of an instance.
  const ResourceRule* find(std::string_view id) const;
  const ResourceRule& of(std::string_view id) const;
};

/// Fence devices and connections may be active in several places, and are never gated.
bool is_service(const Agent& agent);

/// `configuration` is that element of the CIB, or null.
Rules read_rules(xml::Element configuration);

}  // namespace systole::crmd::interlock
