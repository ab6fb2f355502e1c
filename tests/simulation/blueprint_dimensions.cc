#include "tests/simulation/blueprint_dimensions.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "lib/base/strings.h"

namespace systole::simulation {
namespace {

using base::cat;
using Change = Blueprint::Change;
using Constraint = Blueprint::Constraint;
using Form = Blueprint::Form;
using Resource = Blueprint::Resource;
using Tie = Blueprint::Tie;
using Indexes = std::vector<std::size_t>;

/// Of each dimension. About one run in five then has none, and one in four has more than two.
constexpr int kDimensionPercent = 15;

std::size_t add_primitive(Blueprint& out) {
  const std::string id = cat("r", out.resources.size() + 1);
  out.resources.push_back({.id = id, .primitives = {id}});
  return out.resources.size() - 1;
}

std::string next_constraint_id(const Blueprint& blueprint) {
  return cat("c", blueprint.constraints.size() + 1);
}

template <typename Test>
Indexes resources_where(const Blueprint& blueprint, const Test& test) {
  Indexes found;
  for (std::size_t i = 0; i < blueprint.resources.size(); ++i) {
    if (test(i, blueprint.resources[i])) found.push_back(i);
  }
  return found;
}

/// Returns so many of the candidates, in ascending order. New primitives make up for missing ones.
Indexes choose(Indexes candidates, std::size_t count, Random& random, Blueprint& out) {
  while (candidates.size() < count) candidates.push_back(add_primitive(out));
  while (candidates.size() > count) {
    const std::size_t dropped = random.one_of(candidates);
    std::erase(candidates, dropped);
  }
  return candidates;
}

/// The primitives and groups that may still get a colocation.
Indexes without_colocation(const Blueprint& blueprint) {
  return resources_where(blueprint, [&](std::size_t index, const Resource& resource) {
    return !resource.is_clone() &&
           std::ranges::none_of(blueprint.constraints, [&](const Constraint& constraint) {
             return constraint.dependent == index && !constraint.is_order();
           });
  });
}

Indexes without_clones(const Blueprint& blueprint) {
  return resources_where(
      blueprint, [](std::size_t, const Resource& resource) { return !resource.is_clone(); });
}

void add_anti_colocation(Random& random, Blueprint& out) {
  if (out.nodes < 2) return;
  const Indexes pair = choose(without_colocation(out), 2, random, out);
  const bool as_set = out.has(Dimension::kSets) && random.chance(50);
  out.constraints.push_back({.id = next_constraint_id(out),
                             .tie = Tie::kApart,
                             .dependent = pair[1],
                             .primary = pair[0],
                             .initial = random.chance(85),
                             .form = as_set ? Form::kSequence : Form::kPlain});
}

/// Ties three resources by one element.
void add_set(Tie tie, Form form, const Indexes& three, Blueprint& out) {
  const std::string id = next_constraint_id(out);
  const auto add = [&](std::size_t primary, std::size_t dependent) {
    out.constraints.push_back(
        {.id = id, .tie = tie, .dependent = dependent, .primary = primary, .form = form});
  };
  add(three[0], form == Form::kManyFirst ? three[2] : three[1]);
  add(form == Form::kManyThen ? three[0] : three[1], three[2]);
}

void add_sets(Random& random, Blueprint& out) {
  const bool colocates = random.chance(40);
  if (colocates) {
    add_set(Tie::kWith, Form::kSequence, choose(without_colocation(out), 3, random, out), out);
  }
  if (colocates && random.chance(40)) return;
  const Form form = random.one_of<Form>({Form::kSequence, Form::kManyFirst, Form::kManyThen});
  add_set(Tie::kAfter, form, choose(without_clones(out), 3, random, out), out);
}

void add_ticket(Random& random, Blueprint& out) {
  out.resources[random.next() % out.resources.size()].needs_ticket = true;
  out.ticket_loss = random.one_of<std::string>({"stop", "stop", "fence", "freeze"});
}

void add_guest(Random& random, Blueprint& out) {
  Resource& machine = out.resources[add_primitive(out)];
  machine.runs_guest = true;
  machine.migrates = random.chance(25);
}

/// A primitive that edits put at the end of a group and take out again.
void add_loose_member(Random& random, Blueprint& out) {
  Indexes groups = resources_where(out, [](std::size_t, const Resource& resource) {
    return resource.kind == Blueprint::Kind::kGroup && resource.change == Change::kNone;
  });
  if (groups.empty()) {
    groups.push_back(add_primitive(out));
    Resource& group = out.resources.back();
    group.kind = Blueprint::Kind::kGroup;
    group.primitives = {group.id + "a"};
  }
  const std::size_t group = random.one_of(groups);
  const std::size_t member = add_primitive(out);
  out.resources[member].change = Change::kRegrouped;
  const bool inside = random.chance(70);
  for (const Tie tie : {Tie::kAfter, Tie::kWith}) {
    out.constraints.push_back({.id = next_constraint_id(out),
                               .tie = tie,
                               .dependent = member,
                               .primary = group,
                               .initial = inside,
                               .form = Form::kGroup});
  }
}

/// Whether one edit can rewrite the resource with its constraints, whatever other edits have done.
bool can_be_rewritten(const Blueprint& blueprint, std::size_t index) {
  const Resource& resource = blueprint.resources[index];
  if (resource.change != Change::kNone || resource.needs_ticket || resource.runs_guest)
    return false;
  return std::ranges::all_of(blueprint.constraints, [&](const Constraint& constraint) {
    return !constraint.involves(index) ||
           (constraint.form == Form::kPlain && blueprint.is_editable(constraint));
  });
}

void add_resource_changes(Random& random, Blueprint& out) {
  const std::int64_t kinds = random.between(1, 7);
  if ((kinds & 1) != 0) add_loose_member(random, out);
  if ((kinds & 2) != 0) {
    const Indexes candidates = resources_where(out, [&](std::size_t index, const Resource& it) {
      return !it.is_clone() && can_be_rewritten(out, index);
    });
    Resource& resource = out.resources[choose(candidates, 1, random, out).front()];
    resource.change = Change::kRenamed;
    resource.renamed = random.one_of(resource.primitives);
  }
  if ((kinds & 4) == 0) return;
  const Indexes candidates = resources_where(
      out, [&](std::size_t index, const Resource&) { return can_be_rewritten(out, index); });
  const std::size_t index = choose(candidates, 1, random, out).front();
  out.resources[index].change = Change::kAddedAndDeleted;
  out.resources[index].initial = random.chance(60);
  for (Constraint& constraint : out.constraints) {
    if (constraint.involves(index)) constraint.initial = out.resources[index].initial;
  }
}

/// The capacity is so small that resources compete for it, above all after the loss of a node.
void add_utilization(Random& random, Blueprint& out) {
  int total = 0;
  for (Resource& resource : out.resources) {
    if (resource.is_clone() || !random.chance(80)) continue;
    resource.load = static_cast<int>(random.between(1, 2));
    total += resource.load * static_cast<int>(resource.primitives.size());
  }
  out.capacity = total / static_cast<int>(out.nodes) + static_cast<int>(random.between(1, 2));
  out.placement = random.one_of<std::string>({"utilization", "balanced", "minimal"});
}

/// Only a plain majority stays safe by itself while the number of nodes changes.
Blueprint::NodeChange draw_node_change(const Blueprint& blueprint, Random& random) {
  using enum Blueprint::NodeChange;
  if (blueprint.nodes < 2) return kNone;
  if (blueprint.quorum != QuorumMode::kMajority || blueprint.nodes < 3) return kRenumber;
  return random.one_of<Blueprint::NodeChange>({kAdd, kAdd, kRemove, kRemove, kRenumber});
}

Dimensions draw_dimensions(const Options& options, const Blueprint& blueprint, Random& random) {
  Dimensions drawn = options.with;
  if (options.basic) return drawn;
  for (std::size_t i = 0; i < kDimensionNames.size(); ++i) {
    if (random.chance(kDimensionPercent)) drawn.insert(static_cast<Dimension>(i));
  }
  if (blueprint.migrates_often) drawn.insert(Dimension::kMigrations);
  if (options.watchdogs) drawn.erase(Dimension::kUnfencing);
  return drawn;
}

void add_migrations(const Options& options, Random& random, Blueprint& out) {
  if (!allows_more_migrations(options)) return;
  // Without these draws, each recorded seed with this dimension would get another cluster.
  if (random.chance(75)) static_cast<void>(random.one_of(std::vector<int>(5)));
  for (Resource& resource : out.resources) {
    if (resource.kind == Blueprint::Kind::kPrimitive) resource.migrates = random.chance(35);
  }
}

}  // namespace

void add_dimensions(const Options& options, Random& random, Blueprint& blueprint) {
  using enum Dimension;
  blueprint.dimensions = draw_dimensions(options, blueprint, random);
  if (blueprint.has(kMigrations)) add_migrations(options, random, blueprint);
  if (blueprint.has(kNodeChanges)) blueprint.node_change = draw_node_change(blueprint, random);
  if (blueprint.has(kUnfencing) && blueprint.devices == Blueprint::Devices::kNone) {
    blueprint.devices = Blueprint::Devices::kShared;
  }
  if (blueprint.has(kAntiColocation)) add_anti_colocation(random, blueprint);
  if (blueprint.has(kSets)) add_sets(random, blueprint);
  if (blueprint.has(kTickets)) add_ticket(random, blueprint);
  if (blueprint.has(kResourceChanges)) add_resource_changes(random, blueprint);
  if (blueprint.has(kUtilization)) add_utilization(random, blueprint);
  // The machine of the guest comes last, because it must not need a resource that runs on the
  // guest.
  if (blueprint.has(kGuests)) add_guest(random, blueprint);
}

}  // namespace systole::simulation
