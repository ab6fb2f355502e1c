// A stop or restart reaches exactly what is ordered after the resource, however the orders are
// written: on primitives, groups, their members or clones, and in any order in the configuration.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "lib/base/strings.h"
#include "tests/unit/policy/cluster.h"

namespace systole::policy {
namespace {

using base::cat;

/// A resource that a constraint can name, and the primitives in it.
struct Unit {
  std::string id;
  std::vector<std::string> members;
  bool is_group = false;
  bool is_cloned = false;
};

/// Random resources and orders. Everything runs on node a, and one primitive stops or restarts.
class OrderedResources {
 public:
  explicit OrderedResources(std::uint32_t seed) : random_(seed) {
    const std::size_t count = 3 + below(4);
    while (units_.size() < count) add_unit();
    const Unit& early = units_[below(2)];
    origin_ = early.members[below(early.members.size())];
    stops_ = below(3) == 0;
    std::ranges::shuffle(units_, random_);
    std::ranges::shuffle(orders_, random_);
  }

  Cluster cluster() const {
    Cluster out;
    for (const Unit& unit : units_) {
      out.resources += xml_of(unit);
      for (const std::string& id : unit.members) {
        const bool fails = id == origin_ && !stops_;
        const std::string failure = fails ? done(id, "monitor", 2, 1, 0, 10000) : "";
        out.history_a += history(id, done(id, "start", 1) + failure);
      }
      out.constraints += cat("<rsc_location id='", unit.id, "-b' rsc='", unit.id,
                             "' node='b' score='-INFINITY'/>");
    }
    for (const std::string& order : orders_) out.constraints += order;
    return out;
  }

  /// The primitive that stops or restarts, and all that follow it directly or indirectly.
  std::set<std::string> affected() const {
    std::set<std::string> out{origin_};
    for (std::size_t known = 0; known != out.size();) {
      known = out.size();
      for (const auto& [first, then] : pairs_) {
        if (out.contains(first)) out.insert(then);
      }
    }
    return out;
  }

 private:
  std::size_t below(std::size_t bound) { return random_() % bound; }

  void add_unit() {
    Unit unit{.id = cat("t", units_.size()), .members = {}};
    unit.is_group = below(3) > 0;
    unit.is_cloned = below(4) == 0;
    const std::size_t size = unit.is_group ? 1 + below(3) : 1;
    for (std::size_t i = 0; i < size; ++i) {
      unit.members.push_back(unit.is_group || unit.is_cloned ? cat(unit.id, "m", i) : unit.id);
      if (i > 0) pairs_.emplace_back(unit.members[i - 1], unit.members[i]);
    }
    for (std::size_t left = units_.empty() ? 0 : 1 + below(2); left > 0; --left) {
      const Unit first = whole_or_member(units_[below(units_.size())]);
      add_order(first, whole_or_member(unit));
    }
    units_.push_back(unit);
  }

  Unit whole_or_member(const Unit& unit) {
    if (unit.is_cloned || below(2) == 0) return unit;
    const std::string& member = unit.members[below(unit.members.size())];
    return {.id = member, .members = {member}};
  }

  void add_order(const Unit& first, const Unit& then) {
    orders_.push_back(
        cat("<rsc_order id='o", orders_.size(), "' first='", first.id, "' then='", then.id, "'/>"));
    for (const std::string& a : first.members) {
      for (const std::string& b : then.members) pairs_.emplace_back(a, b);
    }
  }

  std::string xml_of(const Unit& unit) const {
    std::string xml;
    for (const std::string& id : unit.members) {
      xml += primitive(id, id == origin_ && stops_ ? meta("target-role", "Stopped") : "");
    }
    const std::string group = unit.is_cloned ? cat(unit.id, "g") : unit.id;
    if (unit.is_group) xml = cat("<group id='", group, "'>", xml, "</group>");
    return unit.is_cloned ? cat("<clone id='", unit.id, "'>", xml, "</clone>") : xml;
  }

  std::mt19937 random_;
  std::vector<Unit> units_;
  std::vector<std::string> orders_;
  std::vector<std::pair<std::string, std::string>> pairs_;
  std::string origin_;
  bool stops_ = false;
};

std::set<std::string> stopped_by(const Planned& planned) {
  std::set<std::string> out;
  for (const Resource& resource : planned.plan.status->resources) {
    const std::string instance(resource.id);
    const std::string id = instance.substr(0, instance.find(':'));
    if (planned.does(cat(id, "_stop_0"), "a") || planned.does(cat(instance, "_stop_0"), "a")) {
      out.insert(id);
    }
  }
  return out;
}

TEST(OrderClosure, AStopOrRestart_ReachesAllDependentsAndNothingElse) {
  for (std::uint32_t seed = 0; seed < 1000; ++seed) {
    const OrderedResources resources(seed);
    const Cluster cluster = resources.cluster();
    ASSERT_EQ(stopped_by(plan_for(cluster)), resources.affected()) << "seed " << seed << "\n"
                                                                   << cluster.xml();
  }
}

std::string group_of(const std::string& member, const std::string& inner = "") {
  return cat("<group id='g-", member, "'>", primitive(member, inner), "</group>");
}

/// `then` needs one of `first` and `second`.
std::string one_of(const std::string& first, const std::string& second, const std::string& then) {
  return cat("<rsc_order id='o-", then, "'><resource_set id='any-", then,
             "' sequential='false' require-all='false'><resource_ref id='", first,
             "'/><resource_ref id='", second, "'/></resource_set><resource_set id='then-", then,
             "'><resource_ref id='", then, "'/></resource_set></rsc_order>");
}

bool starts(const Planned& planned, const std::string& id) {
  return planned.does(cat(id, "_start_0"), "a") || planned.does(cat(id, "_start_0"), "b");
}

TEST(OrderClosure, ASetOfWhichOneGroupMustRun_BlocksAChainOfSuchSetsIfNoneCan) {
  const std::string stopped = meta("target-role", "Stopped");
  Cluster cluster;
  cluster.constraints = one_of("g-x", "g-y", "g-db") + one_of("g-db", "g-y", "app") +
                        "<rsc_order id='last' first='app' then='g-web'/>";
  const std::string others =
      group_of("y", stopped) + group_of("db") + primitive("app") + group_of("web");
  for (const bool can_run : {true, false}) {
    cluster.resources = group_of("x", can_run ? "" : stopped) + others;
    const Planned planned = plan_for(cluster);
    for (const char* id : {"db", "app", "web"}) EXPECT_EQ(starts(planned, id), can_run) << id;
  }
}

TEST(OrderClosure, ABlockedMember_BlocksWhatIsColocatedWithItAndWhatFollowsThat) {
  Cluster cluster;
  cluster.constraints =
      "<rsc_order id='o1' first='disk' then='g-db'/>"
      "<rsc_colocation id='c1' rsc='ip' with-rsc='db' score='INFINITY'/>"
      "<rsc_order id='o2' first='g-ip' then='g-app'/>"
      "<rsc_colocation id='c2' rsc='g-web' with-rsc='g-app' score='INFINITY'/>"
      "<rsc_order id='o3' first='g-web' then='cache'/>";
  const std::string others =
      group_of("db") + group_of("ip") + group_of("app") + group_of("web") + primitive("cache");
  for (const bool can_run : {true, false}) {
    cluster.resources = primitive("disk", can_run ? "" : meta("target-role", "Stopped")) + others;
    const Planned planned = plan_for(cluster);
    for (const char* id : {"db", "ip", "app", "web", "cache"}) {
      EXPECT_EQ(starts(planned, id), can_run) << id;
    }
  }
}

TEST(OrderClosure, AnUnmanagedMemberThatRuns_KeepsWhatIsColocatedWithIt) {
  Cluster cluster;
  cluster.resources = cat("<group id='g'>", meta("maintenance", "true"), primitive("disk"),
                          primitive("db"), "</group>", primitive("ip"));
  cluster.constraints = "<rsc_colocation id='c' rsc='ip' with-rsc='db' score='INFINITY'/>";
  cluster.history_a = history("disk", done("disk", "stop", 3)) +
                      history("db", done("db", "start", 1)) + history("ip", done("ip", "start", 2));
  EXPECT_FALSE(plan_for(cluster).does("ip_stop_0", "a"));
}

TEST(OrderClosure, ASetOfWhichOneGroupMustRun_StopsNothingIfItIsOptionalOrOneWay) {
  const std::string stopped = meta("target-role", "Stopped");
  Cluster cluster;
  cluster.resources = group_of("x", stopped) + group_of("y", stopped) + primitive("app");
  cluster.history_a = history("app", done("app", "start", 1));
  for (const std::string attribute : {"", " kind='Optional'", " symmetrical='false'"}) {
    cluster.constraints = one_of("g-x", "g-y", "app");
    cluster.constraints.insert(cluster.constraints.find('>'), attribute);
    EXPECT_EQ(plan_for(cluster).does("app_stop_0", "a"), attribute.empty()) << attribute;
  }
}

}  // namespace
}  // namespace systole::policy
