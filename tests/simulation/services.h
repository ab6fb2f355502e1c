#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "agents/executor/core/types.h"
#include "lib/base/ids.h"
#include "tests/simulation/blueprint.h"
#include "tests/simulation/world.h"

namespace systole::simulation {

class Audit;
class Services;

/// One primitive on one machine, as it really is.
struct Instance {
  bool active = false;    ///< it may use its data: from the begin of a start to the end of a stop
  bool healthy = false;   ///< its monitor succeeds
  bool promoted = false;  ///< from the begin of a promotion to the end of a demotion
  int score = 0;          ///< for the promotion
  std::string parameter;  ///< the value of `p` with which it was started
  Microseconds started_at{};    ///< a migration keeps it
  Microseconds activated_at{};  ///< when its start began
  Microseconds promoted_at{};
  /// When each recurring monitor last began, by its interval.
  std::map<Microseconds, Microseconds> monitored_at;

  // What the manager may believe. A failure changes none of these, because nobody knows it at once.
  bool counts_as_started = false;
  bool counts_as_promoted = false;
  /// It was active when its machine lost power, and nobody can be sure of that loss yet.
  bool awaits_fencing = false;
  /// A probe has found it running, so the manager had lost the record of its start.
  bool rediscovered = false;
  /// When the result of an earlier operation began its record in a new status.
  std::optional<Microseconds> recorded_late;
  /// When a plan since its start last found it in maintenance or frozen, so that the manager could
  /// neither restart nor notify it.
  std::optional<Microseconds> unmanaged_at;
  bool was_demoted = false;  ///< since its start

  // What the agents have last said of it. A loss of power, and the begin of a stop or a demotion,
  // end that too.
  bool seems_started = false;
  bool seems_promoted = false;

  // Notifications, by the names of operations.
  /// When it got the pre-notifications for which it has had no post-notification yet.
  std::map<std::string, Microseconds> announced;
  /// Of those, the operations that have succeeded since, with their hosts and the boots of those.
  std::map<std::string, std::pair<const Services*, int>> owed;
};

/// The services of one machine, and the resource agents that act on them.
class Services {
 public:
  /// An agent that runs.
  struct Run {
    executor::Operation operation;
    Microseconds begin{};
    Microseconds duration{};
    bool fails = false;
    bool times_out = false;
    int target_boots = 0;  ///< of the target of a migration, when that began
  };
  /// Sets the promotion score of a primitive, or deletes it.
  using SetScore = std::function<void(const std::string&, std::optional<int>)>;

  Services(World& world, Audit& audit, std::string host);

  const std::string& host() const { return host_; }
  /// Zero for a remote node.
  base::NodeNumber number() const { return number_; }
  void set_number(base::NodeNumber number) { number_ = number; }
  bool is_remote() const { return number_ == base::NodeNumber(); }
  /// The id of the machine in the CIB.
  std::string node_id() const { return is_remote() ? host_ : std::to_string(number_.value()); }
  bool powered() const { return powered_; }
  int boots() const { return boots_; }
  void power_on();
  void power_off();
  void note_manager_started() { ++manager_starts_; }
  /// The machine or its cluster manager has been started a second time.
  bool was_down() const { return boots_ > 1 || manager_starts_ > 1; }
  /// A fence device gives the machine access to the disks that `devices` names.
  void unfence(const std::string& devices) { access_.insert(devices); }
  void revoke_access() { access_.clear(); }
  bool is_unfenced() const { return !access_.empty(); }
  bool has_access(std::string_view devices) const { return access_.contains(devices); }
  /// From now on the other nodes may rely on this machine having been down.
  void note_fenced();
  /// A device has cut its power, perhaps before its first boot.
  bool was_fenced() const { return was_fenced_; }
  void note_power_cut() { was_fenced_ = true; }
  /// A person or a device has falsely said so. The other nodes may rely on it once this boot ends.
  void note_reported_dead() { reported_dead_ = true; }
  bool is_reported_dead() const { return reported_dead_; }
  /// A controller has connected to this remote node.
  void note_connected() { connected_at_ = world_.now(); }
  Microseconds connected_at() const { return connected_at_; }
  void on_score(SetScore set_score) { set_score_ = std::move(set_score); }

  Run begin(const executor::Operation& operation);
  executor::AgentResult finish(const Run& run);
  /// The agent is killed.
  void abort(const Run& run);
  /// An agent runs for the resource with this id.
  bool is_busy(const std::string& id) const { return busy_.contains(id); }
  bool runs_an_agent() const { return !busy_.empty(); }
  /// In this boot, a stop has failed or was cut short.
  bool has_failed_stop() const { return failed_stop_; }
  /// Nothing runs here, and the manager has no reason to believe that anything does.
  bool is_idle() const;
  /// When a recurring monitor last began, by the id of its resource.
  const std::map<std::string, Microseconds>& monitored_ids() const { return monitored_ids_; }

  /// How an instance, or its promoted role, last ceased to seem active.
  struct End {
    Microseconds at{};
    bool by_fault = false;
  };
  const std::map<std::pair<std::string, bool>, End>& ends() const { return ends_; }
  /// An agent that failed or was killed. Nobody can tell when its service ended in that time.
  struct FailedRun {
    std::string primitive;
    Microseconds begin{};
    Microseconds end{};
  };
  const std::vector<FailedRun>& failed_runs() const { return failed_runs_; }
  /// Grows whenever an instance may have changed.
  std::uint64_t changes() const { return changes_; }

  /// Each start of this primitive fails, until the next call.
  void break_starts(std::string primitive) { unstartable_ = std::move(primitive); }
  int starts_of(const std::string& primitive) { return starts_[primitive]; }
  /// The service dies by itself.
  void kill(const std::string& primitive);
  /// The next such action of the primitive takes so long.
  void delay_next(std::string action, std::string primitive, Microseconds time);
  /// That action has begun and not ended.
  bool runs_delayed_action() const { return world_.now() < delayed_until_; }

  /// Both ids of a renamed primitive name the same instance.
  Instance& at(const std::string& id) { return instances_[service_of(id)]; }

 private:
  /// The executor repeats a killed agent at once, and reports all attempts as one operation.
  Microseconds operation_begin(const Run& run) const;
  void draw_faults(Run& run);
  void set_seeming(const std::string& id, bool started, bool promoted, bool by_fault);
  void note_result(const executor::Operation& operation, model::ExitCode code);
  model::ExitCode complete(const Run& run, Instance& instance);
  model::ExitCode monitor(const executor::Operation& operation, Instance& instance);
  model::ExitCode migrate(const Run& run, Instance& instance);
  void publish_score(const std::string& primitive);

  World& world_;
  Audit& audit_;
  std::string host_;
  base::NodeNumber number_;
  bool powered_ = false;
  bool failed_stop_ = false;
  int manager_starts_ = 0;
  bool reported_dead_ = false;
  bool was_fenced_ = false;
  int boots_ = 0;
  Microseconds connected_at_{};
  std::map<std::string, Instance> instances_;
  std::map<std::pair<std::string, bool>, End> ends_;
  std::vector<FailedRun> failed_runs_;
  /// The begin of each operation whose agent was killed, by resource, action and time of the kill.
  std::map<std::tuple<std::string, std::string, Microseconds>, Microseconds> killed_runs_;
  std::uint64_t changes_ = 0;
  std::set<std::string> busy_;
  std::map<std::string, Microseconds> monitored_ids_;
  std::set<std::string, std::less<>> access_;
  SetScore set_score_;
  std::string unstartable_;
  std::map<std::string, int> starts_;
  std::string delayed_action_;
  std::string delayed_primitive_;
  Microseconds delay_{};
  Microseconds delayed_until_{};
};

/// Empty if the operation has no such parameter.
std::string_view parameter_of(const executor::Operation& operation, std::string_view name);

}  // namespace systole::simulation
