#include "fencing/core/fence_test/tester.h"

#include <algorithm>
#include <tuple>

#include "fencing/core/plan.h"
#include "lib/base/strings.h"

namespace systole::fencing::fence_test {
namespace {

using model::AbsentTester;
using Verdict = model::FenceTestTarget::Verdict;
using PathResult = model::FencePath::Result;

constexpr std::size_t kMostTests = 4;
constexpr std::size_t kMostTargets = 1024;
constexpr std::size_t kLongestName = 255;
constexpr milliseconds kLongestTimeout = std::chrono::hours(1);
/// For a message to arrive, and for an agent to end after its timeout.
constexpr milliseconds kReportGrace{15000};

/// Whether the working devices are enough, given the target's topology levels.
bool has_route(const State& state, const model::FenceTestTarget& target) {
  PlanInput input;
  input.action = Action::kOff;
  input.levels = state.topology.levels_of(target.name, state.configuration.node_attributes);
  for (const model::FencePath& path : target.paths) {
    // Which node offers a device makes no difference to whether there is a plan.
    if (path.works()) input.answers[NodeNumber(1)].push_back({.device = path.device});
  }
  return !make_plan(input).empty();
}

Verdict verdict_of(const State& state, const model::FenceTestTarget& target,
                   const std::vector<AbsentTester>& absent) {
  const auto has = [&target](PathResult result) {
    return std::any_of(target.paths.begin(), target.paths.end(),
                       [result](const model::FencePath& path) { return path.result == result; });
  };
  if (has(PathResult::kWrong)) return Verdict::kUnsafe;
  if (has_route(state, target)) {
    return has(PathResult::kFailed) ? Verdict::kDegraded : Verdict::kWorking;
  }
  const bool unasked = std::any_of(absent.begin(), absent.end(), [&](const AbsentTester& node) {
    return node.reason != AbsentTester::Reason::kOffline && node.node != target.name;
  });
  return unasked || has(PathResult::kSkipped) ? Verdict::kUnknown : Verdict::kNoPath;
}

std::vector<AbsentTester> absent_nodes(const State& state, const std::set<NodeNumber>& capable,
                                       const std::set<NodeNumber>& answered) {
  std::vector<AbsentTester> absent;
  for (const auto& [name, id] : state.configuration.node_ids) {
    const NodeNumber node(id);
    if (answered.contains(node)) continue;
    AbsentTester::Reason reason = AbsentTester::Reason::kNoAnswer;
    if (!state.watchdogs.quorum.members.contains(node)) {
      reason = AbsentTester::Reason::kOffline;
    } else if (state.sync.members.contains(node) && !capable.contains(node)) {
      reason = AbsentTester::Reason::kUnsupported;
    }
    absent.push_back({name, reason});
  }
  return absent;
}

}  // namespace

Result<Effects> Tester::request(const World& world, Ask ask) {
  if (tests_.size() >= kMostTests) {
    return {Errc::kBusy, "too many fence tests are running on this node; try again later"};
  }
  const auto is_bad = [](const std::string& name) {
    return name.empty() || name.size() > kLongestName;
  };
  if (ask.targets.empty() || ask.targets.size() > kMostTargets ||
      std::any_of(ask.targets.begin(), ask.targets.end(), is_bad)) {
    return {Errc::kInvalidArgument,
            base::cat("a fence test needs the names of 1 to ", kMostTargets, " nodes")};
  }
  if (ask.timeout <= milliseconds(0) || ask.timeout > kLongestTimeout) {
    return {Errc::kInvalidArgument, "the timeout of a fence test must be from 1 s to 1 h"};
  }
  std::set<std::string> names;
  for (const std::string& target : ask.targets) names.insert(known_spelling(world.fencer, target));
  ask.targets.assign(names.begin(), names.end());
  tests_[ask.id].targets = ask.targets;
  Effects effects;
  effects.emplace_back(Wait{ask.id, kReportGrace});
  effects.emplace_back(Send{std::move(ask)});
  return effects;
}

Effects Tester::on_view(const World& world, std::set<NodeNumber> members,
                        const std::set<NodeNumber>& left) {
  members_ = std::move(members);
  std::vector<std::string> changed;
  for (auto& [id, test] : tests_) {
    const auto has_left = [&left](const auto& entry) { return left.contains(entry.first); };
    if (std::erase_if(test.awaited, has_left) > 0) changed.push_back(id);
  }
  Effects effects;
  for (const std::string& id : changed) advance(world, id, effects);
  return effects;
}

Effects Tester::on_message(const World& world, NodeNumber sender, const Message& message) {
  Effects effects;
  if (const auto* outcome = std::get_if<Outcome>(&message)) {
    effects.emplace_back(Announce{outcome->test});
  } else if (const auto* ask = std::get_if<Ask>(&message)) {
    if (const auto own = tests_.find(ask->id); own != tests_.end()) {
      own->second.capable = members_;
      for (const NodeNumber member : members_) own->second.awaited[member] = milliseconds(0);
    }
    // A fencer that is starting would report that it has no devices.
    if (world.fencer.configuration.read) prober_.on_ask(world, *ask, effects);
  } else {
    const auto& report = std::get<Report>(message);
    const auto own = tests_.find(report.id);
    if (own == tests_.end() || !own->second.awaited.contains(sender)) return effects;
    Test& test = own->second;
    test.paths.insert(test.paths.end(), report.paths.begin(), report.paths.end());
    test.awaited[sender] = report.patience;
    if (report.complete) {
      test.awaited.erase(sender);
      test.answered.insert(sender);
    }
    advance(world, report.id, effects);
  }
  return effects;
}

Effects Tester::on_reply(const World& world, const ExecReply& reply) {
  Effects effects;
  prober_.on_reply(world, reply, effects);
  return effects;
}

Effects Tester::on_timeout(const World& world, const std::string& id) {
  Effects effects;
  if (!tests_.contains(id)) return effects;
  // If not even the Ask came back, the releases of the other nodes are not to blame.
  if (tests_.at(id).capable.empty()) tests_.at(id).capable = members_;
  finish(world, id, effects);
  return effects;
}

void Tester::advance(const World& world, const std::string& id, Effects& effects) {
  const Test& test = tests_.at(id);
  if (test.awaited.empty()) return finish(world, id, effects);
  milliseconds patience{0};
  for (const auto& entry : test.awaited) patience = std::max(patience, entry.second);
  effects.emplace_back(Wait{id, patience + kReportGrace});
}

void Tester::finish(const World& world, const std::string& id, Effects& effects) {
  Test test = std::move(tests_.at(id));
  const State& state = world.fencer;
  model::FenceTest result{.id = id,
                          .origin = state.self.name,
                          .time_ms = world.wall.seconds * 1000 + world.wall.nanoseconds / 1000000,
                          .targets = {},
                          .absent = absent_nodes(state, test.capable, test.answered)};
  tests_.erase(result.id);
  std::sort(test.paths.begin(), test.paths.end(), [](const auto& a, const auto& b) {
    return std::tie(a.device, a.executor) < std::tie(b.device, b.executor);
  });
  for (const std::string& name : test.targets) {
    model::FenceTestTarget target{.name = name};
    for (const model::FencePath& path : test.paths) {
      if (path.target == name) target.paths.push_back(path);
    }
    target.verdict = verdict_of(state, target, result.absent);
    result.targets.push_back(std::move(target));
  }
  effects.emplace_back(Send{Outcome{result}});
  effects.emplace_back(Finished{std::move(result)});
}

}  // namespace systole::fencing::fence_test
