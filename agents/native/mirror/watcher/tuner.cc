#include "agents/native/mirror/watcher/tuner.h"

#include <ctime>
#include <thread>
#include <utility>

#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/control/resource_text.h"
#include "agents/native/mirror/watcher/cluster_reader.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::mirror {
namespace {

/// `drbdadm adjust` takes the settings back, and causes no event.
constexpr Seconds kBetweenTunings{60};
constexpr Seconds kPaceTimeout{60};
constexpr std::chrono::hours kTrimTimeout{6};
/// ext4 skips what it has trimmed before, although a resync may have written there since. It does
/// not skip anything if the last run had a higher minimum.
constexpr const char* kTrimScript =
    R"(fstrim --minimum 1M --length 2M "$0" && exec fstrim --verbose "$0")";

PaceSample sample_of(const Observation& seen, std::int64_t minor) {
  const std::string text =
      process::read_file(base::cat("/sys/block/drbd", minor, "/stat")).value_or("");
  const std::vector<std::string_view> words = base::split(text, " \n");
  // The kernel's Documentation/block/stat.rst has the columns.
  const auto column = [&](std::size_t index) -> std::int64_t {
    return index < words.size() ? base::parse_integer<std::int64_t>(words[index]).value_or(0) : 0;
  };
  return {.now = seen.now,
          .left_kib = seen.drbd.left_kib,
          .link_kib = seen.drbd.link_kib,
          .written_kib = column(6) / 2,
          .requests = column(0) + column(4),
          .waited = Milliseconds(column(3) + column(7))};
}

}  // namespace

Tuner::Tuner(daemon::EventLoop& loop, std::string mirror, const Settings& settings)
    : mirror_(std::move(mirror)),
      peer_(settings.peer),
      minor_(settings.minor.value_or(0)),
      pace_runner_(loop),
      trim_runner_(loop) {}

void Tuner::read_peer(xml::Element cib) {
  const cib::Values values = transient_attributes(cib, peer_);
  const auto report = values.find(base::cat(model::kMirrorReportPrefix, mirror_));
  can_peer_trim_ =
      report != values.end() &&
      model::parse_mirror_report(report->second).value_or(model::MirrorReport()).can_trim;
}

void Tuner::follow(const Observation& seen, bool is_held) {
  // A connection or an attach has the settings of the resource file, and new work needs a new pace.
  if (std::exchange(link_, seen.drbd.link) != seen.drbd.link) {
    next_tuning_ = {};
    pace_.reset();
  }
  tune(seen);
  pace(seen, is_held);
  trim(seen);
  progress_.observe(seen);
}

void Tuner::complete(model::MirrorReport& report) const {
  report.can_trim = can_trim();
  progress_.complete(report);
}

void Tuner::tune(const Observation& seen) {
  if (tuning_.valid()) {
    if (tuning_.wait_for(Seconds()) != std::future_status::ready) return;
    tuned_ = tuning_.get();
    sent_limit_ = 0;
    if (!tuned_.commands.empty())
      base::log(base::LogLevel::kInfo, mirror_, ": ran ", tuned_.commands);
    if (!tuned_.error.empty()) warn(tuned_.error);
  }
  // drbdsetup locks the resource, which could delay a takeover.
  if (!seen.drbd.is_linked() || seen.drbd.is_suspended || seen.now < next_tuning_) return;
  next_tuning_ = seen.now + kBetweenTunings;
  // The future of std::async would make the watcher's exit wait for a stalled disk.
  std::packaged_task<TuningResult()> task([mirror = mirror_, minor = minor_, peer = peer_] {
    return tune_device(mirror, minor, peer);
  });
  tuning_ = task.get_future();
  std::thread(std::move(task)).detach();
}

void Tuner::pace(const Observation& seen, bool is_held) {
  if (!sets_pace(seen.drbd) || tuned_.has_own_rates ||
      (is_held && seen.drbd.link == Link::kVerifying)) {
    pace_.reset();
    return;
  }
  if (!pace_) {
    const Hardware& hardware = tuned_.hardware;
    pace_.emplace(hardware.is_link_shared && hardware.link_mbit
                      ? std::optional(link_rate_kib(*hardware.link_mbit))
                      : std::nullopt);
    sent_limit_ = 0;
  }
  pace_->observe(sample_of(seen, minor_));
  if (pace_->limit() == sent_limit_ || pace_runner_.running() > 0) return;
  // The user may have chosen a rate since the last tuning, and nothing would bring it back.
  tuned_.has_own_rates = has_own_rates(process::read_file(resource_path(mirror_)).value_or(""));
  if (tuned_.has_own_rates) return;
  sent_limit_ = pace_->limit();
  const process::Command command = tool_command({"drbdsetup", "disk-options", base::cat(minor_),
                                                 base::cat("--c-max-rate=", sent_limit_, "k")});
  const auto started = pace_runner_.start(
      command, {.timeout = kPaceTimeout}, [this, command](const process::Outcome& outcome) {
        if (const auto done = output_of(command, outcome); !done) warn(done.error().message);
      });
  if (!started) warn(started.error().message);
}

void Tuner::trim(const Observation& seen) {
  if (trim_run_ && !TrimSchedule::may_trim(seen)) {
    trim_runner_.stop(*trim_run_);
    trim_run_.reset();
  }
  trim_schedule_.observe(seen, tuned_.hardware.discards == Discards::kThinVolume);
  const std::time_t wall = seen.wall_seconds;
  std::tm local{};
  localtime_r(&wall, &local);
  if (tuned_.mount_point.empty() || trim_runner_.running() > 0 ||
      !trim_schedule_.take_turn(seen, local.tm_wday, can_trim() && can_peer_trim_)) {
    return;
  }
  const process::Command command = tool_command({"sh", "-c", kTrimScript, tuned_.mount_point});
  const auto started = trim_runner_.start(
      command, {.timeout = kTrimTimeout}, [this, command](const process::Outcome& outcome) {
        const auto output = output_of(command, outcome);
        if (output) base::log(base::LogLevel::kNotice, mirror_, ": ", base::trim(*output));
        if (!output && trim_run_) warn(output.error().message);
        trim_run_.reset();
      });
  if (started) trim_run_ = *started;
  if (!started) warn(started.error().message);
}

void Tuner::warn(const std::string& message) {
  if (std::exchange(last_warning_, message) != message)
    base::log(base::LogLevel::kWarning, mirror_, ": ", message, ", ignoring");
}

}  // namespace systole::mirror
