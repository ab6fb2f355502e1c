#include "fencing/shell/publisher.h"

#include <unistd.h>
#include <utility>

#include "fencing/core/trust.h"
#include "fencing/shell/standing.h"
#include "lib/base/strings.h"
#include "lib/corosync_conf/serving_heuristic.h"
#include "lib/model/witness.h"
#include "lib/process/file.h"

namespace systole::fencing {
namespace {

constexpr milliseconds kCollectingTime{200};
constexpr milliseconds kVoteInterval{5000};
constexpr milliseconds kWritingPause{1000};
constexpr milliseconds kWritingLimit{10000};

}  // namespace

Publisher::Publisher(daemon::EventLoop& loop, const cluster::Cluster& cluster, const State& state,
                     const std::string& run_folder, std::function<xml::Element()> cib)
    : loop_(loop),
      cluster_(cluster),
      state_(state),
      marker_(base::cat(run_folder, "/", corosync_conf::kServingFileName)),
      cib_(std::move(cib)),
      runner_(loop) {}

Publisher::~Publisher() {
  if (is_marked_.value_or(false)) ::unlink(marker_.c_str());
}

void Publisher::update_soon() {
  // People look at the status right after a fence test.
  const std::size_t faults = known_faults(state_).size();
  const bool is_urgent = std::exchange(fault_count_, faults) != faults;
  if (std::exchange(is_due_, true) && !is_urgent) return;
  soon_ = loop_.call_after(is_urgent ? milliseconds(0) : kCollectingTime, [this] { update(); });
}

void Publisher::set_witness_report(std::string report) {
  witness_report_ = std::move(report);
  update_soon();
}

void Publisher::update() {
  is_due_ = false;
  const xml::Element cib = cib_();
  if (!cib) return;
  const cluster::Quorum& quorum = cluster_.quorum();
  const bool has_device = quorum.device_sync_timeout > milliseconds(0);
  has_vote_ = !has_device || cluster_.has_device_vote().value_or(has_vote_);
  if (has_device)
    later_ = loop_.call_after(has_vote_ ? kVoteInterval : kWritingPause, [this] { update_soon(); });
  // A node that has lost quorum must not take the vote back from its successor.
  mark_as_survivor(has_device && quorum.quorate &&
                   read_standing(cib, state_.self.name) == Standing::kServing);
  publish_faults(cib);
  if (read_transient_attribute(cib, state_.self.name, model::kWitnessAttribute) !=
      witness_report_) {
    write_attribute(model::kWitnessAttribute, witness_report_);
  }
}

void Publisher::publish_faults(xml::Element cib) {
  const std::string& node = state_.self.name;
  std::vector<DeviceFault> faults = known_faults(state_);
  if (!has_vote_) {
    faults.push_back({DeviceFault::Kind::kNoVote, "quorum-device", node,
                      base::cat(node,
                                " has no vote from the quorum device, and would lose quorum; check "
                                "corosync-qdevice there and corosync-qnetd")});
  }
  const std::string value = faults_value(faults);
  if (parse_faults_value(value) != read_faults(cib, node)) write_attribute(kFaultsAttribute, value);
}

/// Another process writes the attribute, so that a controller that hangs cannot hold up a fencing.
void Publisher::write_attribute(std::string_view name, const std::string& value) {
  if (std::exchange(is_writing_, true)) return;
  const auto look_again = [this](const process::Outcome&) {
    pause_ = loop_.call_after(kWritingPause, [this] {
      is_writing_ = false;
      update_soon();
    });
  };
  const process::Command command{.argv = {"/usr/sbin/attrd_updater", "--name", std::string(name),
                                          value.empty() ? "--delete" : "--update=" + value}};
  if (!runner_.start(command, {.timeout = kWritingLimit}, look_again)) look_again({});
}

void Publisher::mark_as_survivor(bool should_survive) {
  if (is_marked_ == should_survive) return;
  if (!should_survive) ::unlink(marker_.c_str());
  is_marked_ = should_survive && process::replace_file(marker_, "").ok();
}

}  // namespace systole::fencing
