#include "tests/simulation/blueprint.h"

#include <algorithm>
#include <initializer_list>
#include <set>

#include "lib/base/strings.h"
#include "tests/simulation/blueprint_dimensions.h"
#include "tests/simulation/blueprint_services.h"
#include "tests/simulation/blueprint_xml.h"

namespace systole::simulation {
namespace {

using base::cat;
using Kind = Blueprint::Kind;
using Tie = Blueprint::Tie;

template <typename T>
T pick(Random& random, std::initializer_list<T> choices) {
  return choices.begin()[random.next() % choices.size()];
}

/// Most clusters are small, and so are the cheapest runs.
std::uint32_t draw_nodes(const Options& options, Random& random) {
  if (options.quorum == QuorumMode::kTwoNode || options.quorum == QuorumMode::kTwoNodeNoWait) {
    return 2;
  }
  if (random.chance(3)) return static_cast<std::uint32_t>(random.between(6, 9));
  if (random.chance(15)) return pick(random, {4U, 4U, 5U});
  return options.watchdogs || random.chance(55) ? 3 : 2;
}

QuorumMode draw_quorum(const Options& options, std::uint32_t nodes, Random& random) {
  using enum QuorumMode;
  if (options.watchdogs) return kMajority;
  if (nodes == 2) {
    return pick(random, {kTwoNode, kTwoNode, kTwoNodeNoWait, kDevice, kDevice, kWeighted});
  }
  if (random.chance(60)) return kMajority;
  if (nodes % 2 == 0) return pick(random, {kTieBreaker, kLastManStanding, kDevice});
  return pick(random, {kWeighted, kLoweredVotes, kLastManStanding});
}

void draw_cluster(const Options& options, Random& random, Blueprint& out) {
  out.hostile = options.hostile;
  out.only_warns = options.only_warns;
  out.nodes = options.nodes.value_or(draw_nodes(options, random));
  out.quorum = options.quorum.value_or(draw_quorum(options, out.nodes, random));
  out.migrates_often = random.chance(8) && allows_more_migrations(options);
  // A watchdog proves nothing where both sides of a split may have quorum.
  const bool one_quorum = out.quorum != QuorumMode::kTwoNode &&
                          out.quorum != QuorumMode::kTwoNodeNoWait &&
                          out.quorum != QuorumMode::kLoweredVotes;
  out.watchdogs = options.watchdogs || (one_quorum && random.chance(20));
  out.devices = random.chance(30) ? Blueprint::Devices::kTopology : Blueprint::Devices::kShared;
  const bool needs_device = options.remotes.value_or(0) > 0;
  if (out.watchdogs && !needs_device && (options.watchdogs || random.chance(60))) {
    out.devices = Blueprint::Devices::kNone;
  }
  const bool remotes = out.devices != Blueprint::Devices::kNone && random.chance(12);
  out.remotes = options.remotes.value_or(remotes ? pick(random, {1U, 1U, 2U}) : 0);
}

Blueprint::Resource draw_resource(const Blueprint& blueprint, Kind kind, Random& random) {
  const std::size_t number = blueprint.resources.size() + 1;
  Blueprint::Resource out{.id = cat("r", number), .kind = kind};
  if (kind == Kind::kPrimitive) {
    out.primitives = {out.id};
    // Otherwise Dimension::kMigrations draws them.
    out.migrates = random.chance(25) && !blueprint.migrates_often;
    return out;
  }
  int members = kind == Kind::kGroup ? pick(random, {2, 2, 3}) : 1;
  if (kind == Kind::kClone && random.chance(15)) members = 2;
  for (int i = 0; i < members; ++i) {
    out.primitives.push_back(cat(out.id, std::string(1, static_cast<char>('a' + i))));
  }
  if (!out.is_clone()) return out;
  const auto hosts = blueprint.nodes + (kind == Kind::kClone ? blueprint.remotes : 0);
  out.copies = static_cast<int>(std::min(hosts, pick(random, {2U, 3U, 3U, 4U})));
  out.notify = random.chance(kind == Kind::kPromotable ? 70 : 30);
  out.interleave = random.chance(50);
  return out;
}

void tie_to_earlier(std::size_t dependent, Random& random, Blueprint& out) {
  const std::size_t primary = random.next() % dependent;
  const Blueprint::Resource& first = out.resources[primary];
  const Blueprint::Resource& then = out.resources[dependent];
  const auto add = [&](Tie tie) {
    out.constraints.push_back({.id = cat("c", out.constraints.size() + 1),
                               .tie = tie,
                               .dependent = dependent,
                               .primary = primary,
                               .initial = random.chance(90)});
  };
  const bool promoted = first.kind == Kind::kPromotable && !then.is_clone() && random.chance(80);
  // An interleaved clone can run only where the first one does, which limits its copies.
  const bool interleaved =
      first.is_clone() && then.is_clone() && (first.interleave || then.interleave);
  if (!interleaved && random.chance(75)) add(promoted ? Tie::kAfterPromotion : Tie::kAfter);
  if (then.is_clone() || !random.chance(60)) return;
  const bool apart = !first.is_clone() && out.nodes > 1 && random.chance(20);
  add(apart ? Tie::kApart : promoted ? Tie::kWithPromoted : Tie::kWith);
}

void draw_resources(const Options& options, Random& random, Blueprint& out) {
  const int count = options.resources.value_or(pick(random, {2, 3, 3, 3, 4, 4, 5}));
  for (int i = 1; i < count; ++i) {
    const Kind kind = pick(random, {Kind::kPrimitive, Kind::kPrimitive, Kind::kPrimitive,
                                    Kind::kGroup, Kind::kClone, Kind::kPromotable});
    out.resources.push_back(draw_resource(out, kind, random));
    if (i > 1) tie_to_earlier(out.resources.size() - 1, random, out);
  }
  out.resources.push_back(draw_resource(out, Kind::kPrimitive, random));
}

}  // namespace

std::string service_of(std::string_view id) {
  if (id.ends_with(kRenamedSuffix)) id.remove_suffix(kRenamedSuffix.size());
  return std::string(id);
}

std::string_view Blueprint::Resource::element() const {
  if (is_clone()) return "clone";
  return kind == Kind::kGroup ? "group" : "primitive";
}

std::vector<std::string> Blueprint::fenced_hosts() const {
  std::vector<std::string> names;
  const std::uint32_t last = node_change == NodeChange::kAdd ? nodes + 1 : nodes;
  for (std::uint32_t i = 1; i <= last; ++i) names.push_back(cat("node", i));
  for (std::uint32_t i = 1; i <= remotes; ++i) names.push_back(cat("remote", i));
  // A guest is fenced by stopping its machine, but it is unfenced like any other node.
  if (has(Dimension::kGuests) && has(Dimension::kUnfencing)) names.emplace_back(kGuest);
  return names;
}

std::vector<std::string> Blueprint::remote_names() const {
  std::vector<std::string> names;
  for (std::uint32_t i = 1; i <= remotes; ++i) names.push_back(cat("remote", i));
  if (has(Dimension::kGuests)) names.emplace_back(kGuest);
  return names;
}

const Blueprint::Resource* Blueprint::owner_of(std::string_view primitive) const {
  for (const Resource& resource : resources) {
    const std::vector<std::string>& ids = resource.primitives;
    if (std::find(ids.begin(), ids.end(), primitive) != ids.end()) return &resource;
  }
  return nullptr;
}

bool Blueprint::related(std::size_t a, std::size_t b) const {
  std::set<std::size_t> reached{a};
  for (std::size_t round = 0; round < resources.size(); ++round) {
    for (const Constraint& constraint : constraints) {
      if (reached.contains(constraint.dependent) || reached.contains(constraint.primary)) {
        reached.insert({constraint.dependent, constraint.primary});
      }
    }
  }
  return reached.contains(b);
}

bool Blueprint::is_editable(const Constraint& constraint) const {
  return resources[constraint.dependent].keeps_its_id() &&
         resources[constraint.primary].keeps_its_id();
}

Blueprint draw_blueprint(const Options& options, Random& random, Random& extra) {
  Blueprint out;
  if (options.witness) {
    // That trial draws and judges its own resources.
    out.nodes = 2;
    out.quorum = QuorumMode::kTwoNode;
    out.witness = true;
    return out;
  }
  draw_cluster(options, random, out);
  // By the seed itself, so that the other draws of a seed stay the same.
  out.takes_turns = options.splits || (out.nodes == 2 && options.seed % 2 == 1);
  out.retries = options.retries;
  draw_resources(options, random, out);
  add_dimensions(options, extra, out);
  if (options.constant_fault || (options.hostile && extra.chance(30)))
    add_service_traits(extra, out);
  if (options.devices) {
    out.devices = Blueprint::Devices::kNone;
    out.rack = draw_rack(extra);
  }
  out.configuration = configuration_xml(out, random);
  return out;
}

}  // namespace systole::simulation
