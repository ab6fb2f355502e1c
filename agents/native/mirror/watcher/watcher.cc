#include "agents/native/mirror/watcher/watcher.h"

#include <sys/mman.h>

#include <csignal>
#include <ctime>
#include <filesystem>
#include <random>

#include "agents/native/common/daemon_process.h"
#include "agents/native/common/small_file.h"
#include "agents/native/mirror/control/channel.h"
#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/control/drbdadm.h"
#include "agents/native/mirror/watcher/cluster_reader.h"
#include "agents/native/mirror/watcher/count_exchange.h"
#include "agents/native/mirror/watcher/disk_follower.h"
#include "agents/native/mirror/watcher/event_feed.h"
#include "agents/native/mirror/watcher/journal_follower.h"
#include "agents/native/mirror/watcher/link_probe.h"
#include "agents/native/mirror/watcher/log_lines.h"
#include "agents/native/mirror/watcher/publisher.h"
#include "agents/native/mirror/watcher/storage_probe.h"
#include "agents/native/mirror/watcher/tuner.h"
#include "agents/native/mirror/watcher/tunnel_follower.h"
#include "agents/native/mirror/watcher/write_probe.h"
#include "lib/base/log.h"
#include "lib/client/cib_watcher.h"
#include "lib/daemon/process_setup.h"
#include "lib/model/held_writes.h"
#include "lib/process/boot_clock.h"
#include "lib/process/fresh_marker.h"
#include "lib/process/priority.h"
#include "lib/process/runner.h"
#include "lib/witness/board.h"
#include "lib/witness/requests.h"

namespace systole::mirror {
namespace {

using base::LogLevel;
using process::time_since_boot;

constexpr Seconds kTick{1};
constexpr Seconds kJobTimeout{120};

process::Command command_for(Job job, const std::string& mirror, const VerifyRecord& record) {
  switch (job) {
    case Job::kConnect:
      return drbdadm_command(mirror, {"connect", mirror});
    case Job::kDisconnect:
      return drbdadm_command(mirror, {"disconnect", "--force", mirror});
    case Job::kAttach:
      return tool_command({std::string(kProgramPath), "disk", "attach", mirror});
    case Job::kOutdate:
      return drbdadm_command(mirror, {"outdate", mirror});
    case Job::kInvalidate:
      return tool_command({std::string(kProgramPath), "disk", "invalidate", mirror});
    case Job::kVerify:
      return drbdadm_command(
          mirror, {"--", base::cat("--start=", record.start_sector()), "verify", mirror});
    case Job::kNone:
      break;
  }
  return {};
}

std::string record_path(const std::string& mirror) {
  return base::cat(kRecordFolder, "/", mirror);
}

/// Nothing if the file is from a later release. Such a file is left untouched.
std::optional<VerifyRecord> read_record(const std::string& mirror) {
  const std::string text = process::read_file(record_path(mirror)).value_or("");
  if (!text.starts_with("systole-mirror-")) return VerifyRecord();
  const std::optional<VerifyRecord> record = parse_verify_record(text);
  if (!record) base::log(LogLevel::kWarning, record_path(mirror), " has a later format, ignoring");
  return record;
}

/// The file outlasts a restart of the resource, which often follows such a failure.
std::string failures_path(const std::string& mirror) {
  return run_path(mirror, "source-failures-1");
}

int read_source_failures(const std::string& mirror) {
  return base::parse_integer<int>(native::read_file(failures_path(mirror)).value_or(""))
      .value_or(0);
}

class Watcher {
 public:
  Watcher(daemon::EventLoop& loop, std::string mirror, Settings settings)
      : loop_(loop),
        mirror_(std::move(mirror)),
        settings_(std::move(settings)),
        saved_(read_record(mirror_)),
        copy_(base::cat(std::random_device()()), saved_.value_or(VerifyRecord()),
              read_source_failures(mirror_)),
        last_{.source_failures = read_source_failures(mirror_)},
        events_(loop, mirror_, [this] { step(); }),
        counts_(mirror_, settings_.peer),
        probe_(settings_.minor.value_or(0)),
        writes_(settings_.minor.value_or(0)),
        link_(mirror_, settings_.peer),
        disk_(loop, mirror_, settings_.peer),
        tuner_(loop, mirror_, settings_),
        tunnel_(loop, mirror_, settings_.node),
        runner_(loop),
        cib_(loop, std::string(kWatcherProgram),
             {.changed = [this](const xml::Document& cib,
                                xml::Element patch) { on_cib(cib.root(), patch); },
              .lost = [this](const base::Error&) { on_cluster_lost(); }}) {
    follow_journal(mirror_, settings_.minor.value_or(0));
    cib_.start();
    tick();
  }

  /// A ping follows each change of the settings. Its answer is yes once the cluster has the result.
  Answer serve(Request request) {
    if (request != Request::kNone) return step(request);
    settings_ = read_settings(mirror_).value_or(settings_);
    step();
    return is_published_ ? Answer::kYes : Answer::kWait;
  }

 private:
  void tick() {
    tick_ = loop_.call_after(kTick, [this] { tick(); });
    step();
  }

  void on_cib(xml::Element cib, xml::Element patch) {
    std::string version =
        base::cat(cib.attribute_or("admin_epoch", ""), ".", cib.attribute_or("epoch", ""));
    if (!patch || version != configuration_version_) {
      fencing_ = read_fencing(cib, settings_.node, settings_.peer);
      configuration_version_ = std::move(version);
    }
    disk_.set_peer_disk(read_peer_disk(cib, mirror_, settings_));
    tuner_.read_peer(cib);
    const ClusterFacts facts = read_cluster(cib, mirror_, settings_, fencing_);
    // Its node may leave before the next exchange of the counts.
    has_peer_just_stopped_ = facts.peer != cluster_.peer && facts.peer && facts.peer->has_stopped;
    if (std::exchange(cluster_, facts) != facts) step();
  }

  void on_cluster_lost() {
    cluster_.peer_node = PeerNode::kAbsent;
    cluster_.peer.reset();
    cluster_.is_in_maintenance = true;
  }

  WitnessFacts ask_guard() {
    const model::GuardRequest request = last_.question == GuardQuestion::kOverride
                                            ? model::GuardRequest::kOverride
                                            : model::GuardRequest::kWriteAlone;
    const bool permits =
        last_.question != GuardQuestion::kNone && witness::ask_guard(request, mirror_);
    const std::optional<witness::Board> board = board_.read();
    return {.is_used = board.has_value(),
            .is_listed = !board || board->report.is_listed(mirror_),
            .permits = permits};
  }

  /// The order matters. An event must not be newer than the state, and the state not newer than the
  /// time: a pause in between would renew the takeover window from a link that has long been dead.
  /// Nothing if DRBD does not have the device.
  base::Result<std::optional<Observation>> observe(Request request) {
    const WriteCounts counts =
        counts_.observe(time_since_boot(), cluster_.peer_node == PeerNode::kOnline,
                        request == Request::kConnect || request == Request::kPromote ||
                            std::exchange(has_peer_just_stopped_, false));
    const WitnessFacts witness = ask_guard();
    const DrbdEvents events = events_.collect();
    const auto drbd = read_drbd(settings_.minor.value_or(0));
    if (!drbd) return drbd.error();
    const std::optional<DrbdState>& state = *drbd;
    if (!state) return std::optional<Observation>();
    events_.clear();
    const std::time_t wall = std::time(nullptr);
    std::tm local{};
    localtime_r(&wall, &local);
    return std::optional(Observation{.now = time_since_boot(),
                                     .wall_seconds = wall,
                                     .local_hour = local.tm_hour,
                                     .drbd = *state,
                                     .events = events,
                                     .cluster = cluster_,
                                     .activity = probe_.activity(),
                                     .writing = writes_.activity(),
                                     .link_test = link_.take_result(),
                                     .file_system = probe_.file_system(),
                                     .is_job_running = runner_.running() > 0,
                                     .was_invalidated = std::exchange(was_invalidated_, false),
                                     .witness = witness,
                                     .counts = counts});
  }

  Answer step(Request request = Request::kNone) {
    const auto observed = observe(request);
    warn_if_failed(observed);
    // To the rules, a step that is left out is a pause of the watcher. It renews no window.
    if (!observed) return Answer::kWait;
    const std::optional<Observation>& seen = *observed;
    if (!seen) {
      base::log(LogLevel::kNotice, mirror_, ": the watcher ends: DRBD does not have the device");
      // The window must not outlive the device. The agent's monitor starts a watcher when needed.
      publish({.state = "stopped"}, time_since_boot());
      loop_.stop();
      return Answer::kWait;
    }
    Decision decision = copy_.step(
        *seen, {Seconds(settings_.stall_seconds.value_or(0)), settings_.verify_days.value_or(0)},
        request);
    tunnel_.follow(*seen);
    disk_.follow(*seen);
    disk_.complete(decision.report);
    tuner_.follow(*seen, copy_.is_held(seen->now));
    tuner_.complete(decision.report);
    writes_.complete(decision.report);
    link_.complete(decision.report);
    link_.set_wanted(decision.wants_link_test);
    log_changes(mirror_, last_, decision);
    if (decision.report.writes_wait) process::renew_marker(model::kHeldWritesMarker);
    publish(decision, seen->now);
    counts_.store(decision.count);
    if (decision.question != GuardQuestion::kNone && decision.question != last_.question)
      tick_ = loop_.call_after(Milliseconds(), [this] { tick(); });
    if (decision.job != Job::kNone) run(decision.job);
    if (decision.report.is_frozen) thaw_for_stop(decision.report.directory);
    save_record();
    if (decision.source_failures != last_.source_failures)
      warn_if_failed(
          native::replace_file(failures_path(mirror_), base::cat(decision.source_failures)));
    last_ = std::move(decision);
    return last_.answer;
  }

  void publish(const Decision& decision, Milliseconds now) {
    is_published_ = false;
    if (!cib_.connected() || cib_.cib() == nullptr) return;
    Attributes wanted = attributes_of(mirror_, settings_, decision);
    // The scheduler fences a node that has this attribute. Others may set it too.
    owns_terminate_ = owns_terminate_ || decision.wants_fencing;
    if (owns_terminate_) wanted.emplace_back("terminate", decision.wants_fencing ? "true" : "");
    const cib::Values shown = transient_attributes(cib_.cib()->root(), settings_.node);
    const base::Result<void> done = publisher_.publish(wanted, shown, now);
    warn_if_failed(done);
    is_published_ = done && Publisher::is_shown(wanted, shown);
    if (is_published_) owns_terminate_ = decision.wants_fencing;
  }

  /// A program that writes while it stops would hang until its node is fenced.
  void thaw_for_stop(const std::string& directory) {
    if (runner_.running() > 0 || cib_.cib() == nullptr ||
        !is_stopping_user_of(cib_.cib()->root(), settings_.node, directory))
      return;
    base::log(LogLevel::kWarning, mirror_, ": thawing ", directory, ", because its service stops");
    warn_if_failed(runner_.start(tool_command({"fsfreeze", "--unfreeze", directory}),
                                 {.timeout = kJobTimeout}, [](const process::Outcome&) {}));
  }

  void run(Job job) {
    const process::Command command = command_for(job, mirror_, copy_.record());
    base::log(LogLevel::kNotice, mirror_, ": running ", base::join(command.argv, " "));
    warn_if_failed(runner_.start(command, {.timeout = kJobTimeout},
                                 [this, command, job](const process::Outcome& outcome) {
                                   const auto done = output_of(command, outcome);
                                   warn_if_failed(done);
                                   was_invalidated_ |= done && job == Job::kInvalidate;
                                 }));
  }

  void save_record() {
    if (!saved_ || *saved_ == copy_.record()) return;
    saved_ = copy_.record();
    std::error_code ignored;
    std::filesystem::create_directories(kRecordFolder, ignored);
    warn_if_failed(
        process::replace_file(record_path(mirror_), to_text(copy_.record()), {.sync = true}));
  }

  template <typename T>
  void warn_if_failed(const base::Result<T>& result) const {
    if (!result) base::log(LogLevel::kWarning, mirror_, ": ", result.error().message, ", ignoring");
  }

  daemon::EventLoop& loop_;
  std::string mirror_;
  Settings settings_;
  std::optional<VerifyRecord> saved_;
  Copy copy_;
  Decision last_;

  std::string configuration_version_;  ///< of the CIB that `fencing_` comes from
  FencingFacts fencing_;
  ClusterFacts cluster_;
  Publisher publisher_;
  bool is_published_ = false;
  bool owns_terminate_ = false;
  bool was_invalidated_ = false;
  bool has_peer_just_stopped_ = false;

  EventFeed events_;
  witness::BoardReader board_;
  CountExchange counts_;
  StorageProbe probe_;
  WriteProbe writes_;
  LinkProbe link_;
  DiskFollower disk_;
  Tuner tuner_;
  TunnelFollower tunnel_;
  process::Runner runner_;
  client::CibWatcher cib_;
  daemon::Timer tick_;
};

base::Result<void> watch(const std::string& mirror) {
  auto settings = read_settings(mirror);
  if (!settings) return settings.error();
  daemon::EventLoop loop;
  const auto signal = loop.on_signal(SIGTERM, [&] { loop.stop(); });
  if (!signal) return signal.error();
  Watcher watcher(loop, mirror, *std::move(settings));
  const auto requests = loop.watch(native::kDaemonSocket, {.readable = true}, [&](auto) {
    serve_request(native::kDaemonSocket, [&](Request request) { return watcher.serve(request); });
  });
  if (!requests) return requests.error();
  loop.run();
  return {};
}

}  // namespace

int run_watcher(const std::string& mirror) {
  if (!native::take_daemon_descriptors()) return 1;
  // Suspended writes can use up the memory, and only this process can end their wait. It still
  // works without these privileges.
  static_cast<void>(process::raise_priority());
  mlockall(MCL_CURRENT | MCL_ONFAULT);
  daemon::set_up_process(kWatcherProgram);
  const base::Result<void> result = watch(mirror);
  if (!result) base::log(LogLevel::kError, mirror, ": ", result.error().message);
  return result ? 0 : 1;
}

}  // namespace systole::mirror
