// The fixture for the tests of the supervisor's core.
#pragma once

#include <gtest/gtest.h>
#include <signal.h>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crmd/supervisor/core.h"

namespace systole::supervisor {

inline constexpr ExitStatus kKilled{ExitStatus::Kind::kSignaled, SIGKILL};

inline ExitStatus exited(int code) {
  return {ExitStatus::Kind::kExited, code};
}

/// A node with processes: answers the core's effects as a shell would, on a clock of its own.
class Node {
 public:
  explicit Node(Settings settings = {}) : core_(settings) {}

  void send(const Event& event) {
    queue_.push_back(event);
    while (!queue_.empty()) {
      const Event next = queue_.front();
      queue_.erase(queue_.begin());
      for (const Effect& effect : core_.step(next, now_)) {
        std::visit([this](const auto& each) { apply(each); }, effect);
      }
    }
  }

  void start() { send(event::Started{resources_active}); }

  /// Lets time pass, firing timers in order.
  void pass(Milliseconds time) {
    const Milliseconds end = now_ + time;
    for (;;) {
      auto next = timers_.end();
      for (auto it = timers_.begin(); it != timers_.end(); ++it) {
        if (it->second <= end && (next == timers_.end() || it->second < next->second)) next = it;
      }
      if (next == timers_.end()) break;
      now_ = next->second;
      const auto [kind, child] = next->first;
      timers_.erase(next);
      send(event::TimerFired{kind, child});
    }
    now_ = end;
  }

  void end(Child child, ExitStatus status) {
    const pid_t pid = running.at(child);
    running.erase(child);
    send(event::Ended{child, pid, status});
  }

  bool all_running() const { return running.size() == kChildren.size(); }

  std::map<Child, pid_t> running;
  std::set<Child> silent;         // do not answer checks
  base::ThreadActivity activity;  // of those
  Milliseconds runs_per_check{};
  std::vector<std::pair<Child, bool>> recorded_kills;
  std::set<Child> cannot_spawn;
  std::map<Child, pid_t> found;  // run before the supervisor
  bool obey_term = true;
  bool resources_active = false;
  std::vector<std::pair<Child, int>> signals;
  std::map<Child, int> spawns;
  std::vector<Phase> phases;
  std::vector<std::uint64_t> pings;
  std::optional<int> exit_code;
  int panics = 0;
  int checks = 0;
  Milliseconds now_{1000000};

 private:
  void apply(const effect::Find& find) {
    const auto it = found.find(find.child);
    if (it == found.end()) {
      queue_.push_back(event::NotFound{find.child});
    } else {
      running[find.child] = it->second;
      queue_.push_back(event::Found{find.child, it->second});
    }
  }
  void apply(const effect::Spawn& spawn) {
    if (cannot_spawn.contains(spawn.child)) {
      queue_.push_back(event::SpawnFailed{spawn.child, "no such file"});
      return;
    }
    EXPECT_FALSE(running.contains(spawn.child)) << "two processes of one kind";
    EXPECT_EQ(spawn.again, spawns[spawn.child]++ > 0 || found.contains(spawn.child));
    running[spawn.child] = ++last_pid_;
    queue_.push_back(event::Spawned{spawn.child, last_pid_});
  }
  void apply(const effect::Signal& signal) {
    ASSERT_EQ(running.at(signal.child), signal.pid);
    signals.emplace_back(signal.child, signal.number);
    const bool dies = signal.number == SIGKILL || (obey_term && !silent.contains(signal.child));
    if (!dies) return;
    running.erase(signal.child);
    queue_.push_back(
        event::Ended{signal.child, signal.pid, signal.number == SIGKILL ? kKilled : exited(0)});
  }
  void apply(const effect::Check& check) {
    ++checks;
    if (silent.contains(check.child)) {
      activity.ran += runs_per_check;
      queue_.push_back(event::Silent{check.child, activity});
    } else {
      queue_.push_back(event::Answered{check.child});
    }
  }
  void apply(const effect::RecordKill& kill) { recorded_kills.emplace_back(kill.child, kill.hung); }
  void apply(const effect::CheckResources&) {
    queue_.push_back(event::ResourcesChecked{resources_active});
  }
  void apply(const effect::ArmTimer& arm) { timers_[{arm.kind, arm.child}] = now_ + arm.delay; }
  void apply(const effect::CancelTimer& cancel) { timers_.erase({cancel.kind, cancel.child}); }
  void apply(const effect::Announce& announce) { phases.push_back(announce.phase); }
  void apply(const effect::AnswerPing& answer) { pings.push_back(answer.token.value()); }
  void apply(const effect::Report&) {}
  void apply(const effect::Panic&) { ++panics; }
  void apply(const effect::Exit& exit) { exit_code = exit.code; }

  Core core_;
  std::vector<Event> queue_;
  std::map<std::pair<TimerKind, Child>, Milliseconds> timers_;
  pid_t last_pid_ = 100;
};

}  // namespace systole::supervisor
