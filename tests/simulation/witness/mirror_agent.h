#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agents/native/mirror/watcher/cluster_reader.h"
#include "tests/simulation/witness/drbd.h"
#include "tests/simulation/witness/guard_daemon.h"

namespace systole::simulation {

/// ocf:systole:mirror for one copy: the agent's actions, and the watcher around its real core.
class MirrorAgent {
 public:
  MirrorAgent(Room& room, std::size_t side, DrbdModel& drbd, GuardDaemon& guard);

  Process& watcher() { return watcher_; }
  DrbdModel& drbd() { return drbd_; }
  /// This copy could take over.
  bool is_current() const { return state_ == "current" && device_.state.is_in_sync(); }
  void consent() { step(mirror::Request::kConsent); }
  Task take_snapshot();
  /// `root` is null while no controller serves.
  void read_cib(xml::Element root, const mirror::FencingFacts& facts);
  /// Continues an action that has run for `elapsed`. Returns nothing while it waits.
  std::optional<model::ExitCode> act(const executor::Operation& operation, Microseconds elapsed);

 private:
  struct Sent {
    std::string value;
    Microseconds at{};
  };

  void ensure_watcher();
  std::optional<model::ExitCode> promote(bool is_late);
  std::optional<model::ExitCode> stop();
  void tick();
  void wake();
  mirror::Answer step(mirror::Request request = mirror::Request::kNone);
  std::optional<model::ExitCode> start(Microseconds elapsed);
  mirror::WitnessFacts ask_guard();
  mirror::WriteCounts exchange_counts(bool is_urgent);
  void store_count(const std::optional<mirror::WriteCount>& wanted);
  void publish(const mirror::Decision& decision);
  void set_attribute(const std::string& name, const std::string& value);

  Room& room_;
  World& world_;
  Machine& machine_;
  std::size_t side_;
  DrbdModel& drbd_;
  DrbdModel::Side& device_;
  GuardDaemon& guard_;
  mirror::Settings settings_;
  std::optional<mirror::WriteCount> count_;  ///< on the disk
  bool has_tried_to_connect_ = false;        ///< in the present start

  Process watcher_;
  std::unique_ptr<mirror::Copy> copy_;
  mirror::ClusterFacts cluster_;
  bool has_cib_ = false;
  std::map<std::string, std::string> shown_;
  std::map<std::string, Sent> sent_;
  bool is_published_ = false;
  std::string state_;
  mirror::GuardQuestion question_ = mirror::GuardQuestion::kNone;
  std::optional<mirror::WriteCount> peer_count_;
  Microseconds next_exchange_{};
  bool is_storing_ = false;
  bool was_invalidated_ = false;
  bool is_job_running_ = false;
};

}  // namespace systole::simulation
