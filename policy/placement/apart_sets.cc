// Long colocation sets with a negative score (decision 0031).

#include <algorithm>
#include <unordered_set>

#include "policy/placement/placer.h"
#include "policy/status/queries.h"

namespace systole::policy {

namespace {

/// Up to this size, a set has a colocation for each pair of its members, as in Pacemaker.
constexpr std::size_t kLargestPairedSet = 32;

/// With a finite score, this many earlier members count against a node. With -INFINITY, one does.
constexpr std::size_t kMostCountedInOnePlace = 4;

void set_in_tree(const Status& status, RscId id, std::uint8_t value,
                 std::vector<std::uint8_t>& flags) {
  flags[id.value()] = value;
  for (const RscId child : status.resource(id).children) set_in_tree(status, child, value, flags);
}

}  // namespace

/// Keeps `set` for later. Returns false if it needs a colocation for each pair instead: it is
/// short, or two of its members are placed together because they have a common parent.
bool Placer::add_apart_set(const ApartSet& set) {
  if (set.members.size() <= kLargestPairedSet) return false;
  std::unordered_set<RscId> tops;
  for (const RscId member : set.members) {
    if (!tops.insert(top_of(status_, member, true)).second) return false;
  }
  for (std::size_t i = 0; i < set.members.size(); ++i) {
    apart_members_[top_of(status_, set.members[i], true)].push_back({out_.apart_sets.size(), i});
  }
  out_.apart_sets.push_back(set);
  apart_progress_.emplace_back();
  return true;
}

/// Adds the colocations that long sets give to the top-level resource around `id` and its parts.
void Placer::resolve_apart_sets(RscId id) {
  if (apart_members_.empty()) return;
  const RscId top = top_of(status_, id, true);
  const auto memberships = apart_members_.extract(top);
  if (!memberships) return;
  // An earlier member may depend on this one, which must not be placed without its colocations.
  set_in_tree(status_, top, 1, assigning_);
  for (const ApartMember& member : memberships.mapped()) keep_from_earlier_members(member);
  set_in_tree(status_, top, 0, assigning_);
}

void Placer::keep_from_earlier_members(const ApartMember& member) {
  const ApartSet& set = out_.apart_sets[member.set];
  ApartProgress& progress = apart_progress_[member.set];
  while (progress.next < member.index) {
    const RscId earlier = set.members[progress.next++];
    progress.unsorted.push_back(earlier);
    assign(earlier, std::nullopt);
  }
  const std::size_t most = set.score.is_infinite() ? 1 : kMostCountedInOnePlace;
  std::erase_if(progress.unsorted, [&](RscId earlier) {
    if (!out_.resource(earlier).assigned) return false;
    const Places places = places_of(earlier);
    if (places.empty()) return true;
    std::vector<RscId>& alike = progress.by_places[places];
    if (alike.size() < most) alike.push_back(earlier);
    return true;
  });
  for (const auto& [places, alike] : progress.by_places) {
    for (const RscId earlier : alike) {
      add_to_dependent({.id = set.id,
                        .dependent = set.members[member.index],
                        .primary = earlier,
                        .dependent_role = set.role,
                        .primary_role = set.role,
                        .node_attribute = {},
                        .score = set.score});
    }
  }
}

Placer::Places Placer::places_of(RscId id) const {
  Places places;
  for_each_primitive(status_, id, [&](RscId primitive) {
    const PlacedResource& placed = out_.resource(primitive);
    if (placed.node) places.emplace(*placed.node, placed.next_role);
  });
  return places;
}

}  // namespace systole::policy
