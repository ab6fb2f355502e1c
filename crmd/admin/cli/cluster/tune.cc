#include <algorithm>

#include "crmd/admin/change/application.h"
#include "crmd/admin/change/editing.h"
#include "crmd/admin/cli/cluster/actions.h"
#include "crmd/admin/cli/cluster/new_conf.h"
#include "crmd/admin/cli/cluster/quorum_device.h"
#include "crmd/admin/fences/race.h"
#include "crmd/admin/fences/witness_paths.h"
#include "crmd/admin/machines/sbd.h"
#include "crmd/admin/machines/timeouts.h"
#include "crmd/facts/fence_routes.h"
#include "crmd/facts/split_turns.h"
#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/text/time_text.h"

namespace systole::crmd::cluster_command {
namespace {

/// One run of `cluster tune`. Whatever waits for a timeout grows before that timeout, and shrinks
/// after it: the cluster waits for the watchdog, and the watchdog for Corosync.
class Tuning {
 public:
  Tuning(machines::RunningCluster& cluster, machines::Runner& runner, base::Milliseconds tolerance)
      : cluster_(cluster),
        runner_(runner),
        tolerance_(tolerance),
        timeouts_(machines::derive_timeouts(tolerance, cluster.settings())),
        old_token_(cluster.settings().token),
        conf_(cluster.conf()) {}

  /// Changes nothing.
  base::Result<void> check() {
    if (auto set = machines::set_timeouts(conf_, tolerance_); !set) return set;
    if (facts::votes_for_lowest_id(cluster_.settings())) prefer_serving_node(conf_);
    auto wanted = cluster_.settings_of(conf_);
    const auto seen = wanted ? cluster_.require_online() : wanted.error();
    auto all = seen ? cluster_.sessions() : seen.error();
    const auto sbd = all ? machines::read_enabled_sbd(*all->back()) : all.error();
    if (!sbd) return sbd.error();
    wanted_ = *std::move(wanted);
    all_ = *std::move(all);
    find_outdated_devices();
    auto differing = cluster_.objections_to_publish(conf_, all_);
    if (!differing) return differing.error();
    objections_ = *std::move(differing);
    const std::string trouble = fences::witness_objection(seen->cib.document.root());
    if (!trouble.empty() && conf_.text() != cluster_.conf().text()) objections_.push_back(trouble);
    const std::optional<facts::SbdSettings>& settings = *sbd;
    if (!settings) return {};
    if (!settings->devices.empty()) return check_disks(*settings);
    const facts::FenceRoutes fencing(seen->cib.document.root(),
                                     facts::cluster_nodes(*seen->cib.snapshot), {});
    fences_by_watchdog_ = fencing.watchdog() == facts::Watchdog::kWorks;
    // This machine is changed last, so its value is the old one until all is done.
    raises_watchdog_ = timeouts_.watchdog > settings->watchdog_timeout;
    auto lacking = machines::nodes_lacking(all_, watchdog_setting());
    if (!lacking) return lacking.error();
    restarted_ = *std::move(lacking);
    const std::vector<std::string> more = cluster_.objections_to_restart(*seen, restarted_);
    objections_.insert(objections_.end(), more.begin(), more.end());
    return {};
  }

  base::Result<change::Plan> first_change(const change::Application& application) {
    const auto edit = [this](xml::Element configuration) -> base::Result<void> {
      if (wanted_.token > old_token_) fences::adapt_race_delay(configuration, wanted_, old_token_);
      return raises_watchdog_ ? set_reset_time(configuration) : base::Result<void>();
    };
    auto plan = application.plan({.edit = edit});
    if (!plan) return plan;
    plan->objections = objections_;
    plan->interrupts_otherwise = !restarted_.empty();
    plan->has_work = !restarted_.empty() || !objections_.empty() || !outdated_devices_.empty() ||
                     conf_.text() != cluster_.conf().text() ||
                     tolerance_ != machines::tolerance_of(cluster_.settings());
    plan->must_settle = true;
    if (plan->has_work) describe(plan->warnings);
    return plan;
  }

  base::Result<void> change_nodes() {
    machines::Steps steps = cluster_.publish(conf_, all_);
    for (machines::Machine* node : outdated_devices_)
      machines::append(steps, restart_quorum_device(*node));
    const machines::Steps sbd = machines::roll_out_sbd(cluster_, restarted_, watchdog_setting());
    steps.insert(raises_watchdog_ ? steps.begin() : steps.end(), sbd.begin(), sbd.end());
    return runner_.run(steps);
  }

  change::ChangeRequest last_change() const {
    return {.edit = [this](xml::Element configuration) {
      if (wanted_.token < old_token_) fences::adapt_race_delay(configuration, wanted_, old_token_);
      return set_reset_time(configuration);
    }};
  }

 private:
  base::Result<void> set_reset_time(xml::Element configuration) const {
    if (!fences_by_watchdog_) return {};
    change::set_property(configuration, "stonith-watchdog-timeout",
                         base::cib_duration(timeouts_.reset));
    return {};
  }

  machines::Assignments watchdog_setting() const {
    return {{"SBD_WATCHDOG_TIMEOUT", base::cat(timeouts_.watchdog.count())}};
  }

  /// A running sbd has read the header, so it cannot be changed now.
  base::Result<void> check_disks(const facts::SbdSettings& sbd) const {
    for (const facts::SbdHeader& header : sbd.headers) {
      if (header.watchdog >= timeouts_.watchdog) continue;
      return {
          base::Errc::kUnsafe,
          base::cat("the watchdog timeout on the sbd disk ", header.device, " is too short for ",
                    "that. Stop the cluster on all nodes, run 'sbd -d ", header.device, " -1 ",
                    timeouts_.watchdog.count(), " -4 ", timeouts_.reset.count(),
                    " create', start it, and run 'systole fence add sbd' with the disks again")};
    }
    return {};
  }

  /// It reads its timeouts only when it starts. All nodes are online, so quorum holds without it.
  static machines::Steps restart_quorum_device(machines::Machine& node) {
    return {machines::job_step(base::cat("Restarting corosync-qdevice on ", node.name(), "."), node,
                               {{"systemctl", "restart", "corosync-qdevice"}}),
            machines::passive_step([&node] { return await_quorum_device(node); })};
  }

  /// An earlier run may have written corosync.conf, and failed before the restarts.
  void find_outdated_devices() {
    for (machines::Machine* node : all_) {
      if (wanted_.device != cluster_.settings().device ||
          (wanted_.device && has_other_device_timeouts(*node, *wanted_.device)))
        outdated_devices_.push_back(node);
    }
  }

  void describe(std::vector<std::string>& warnings) const {
    const base::Milliseconds before = machines::tolerance_of(cluster_.settings());
    warnings.push_back(base::cat(
        "A node will count as lost after ", text::duration_text(tolerance_), " of silence",
        before == tolerance_ ? "" : " instead of " + text::duration_text(before),
        ". corosync.conf gets token: ", wanted_.token.count(),
        " and consensus: ", wanted_.consensus.count(), "."));
    if (wanted_.device != cluster_.settings().device) {
      warnings.push_back(base::cat("The quorum device gets timeout: ", timeouts_.device.count(),
                                   " and sync_timeout: ", timeouts_.device_sync.count(), "."));
    }
    if (facts::votes_for_lowest_id(cluster_.settings())) {
      warnings.emplace_back("In a split, the quorum device will vote for the serving node.");
    }
    if (tolerance_ < before) {
      warnings.emplace_back(
          "Failovers become faster, but a shorter pause of a healthy node or of the network is "
          "then enough to get the node fenced.");
    }
    if (restarted_.empty()) return;
    warnings.push_back(base::cat("sbd gets a watchdog timeout of ", timeouts_.watchdog.count(),
                                 " s. For that, one node after the other is restarted, and its "
                                 "services move."));
  }

  machines::RunningCluster& cluster_;
  machines::Runner& runner_;
  base::Milliseconds tolerance_;
  machines::Timeouts timeouts_;
  base::Milliseconds old_token_;
  machines::ConfSection conf_;
  corosync_conf::Settings wanted_;
  std::vector<machines::Machine*> all_;
  std::vector<machines::Machine*> restarted_;  ///< for a new watchdog timeout
  std::vector<machines::Machine*> outdated_devices_;
  std::vector<std::string> objections_;
  bool fences_by_watchdog_ = false;
  bool raises_watchdog_ = false;
};

}  // namespace

base::Result<int> tune(const Invocation& invocation) {
  cli::Call& call = invocation.call;
  if (!call.has(kTolerate) || !invocation.words.empty()) {
    return {base::Errc::kUsage, "give --tolerate DURATION, and no node"};
  }
  const auto tolerance =
      call.duration(kTolerate, {}, machines::kLeastTolerance, machines::kMostTolerance);
  auto application = tolerance ? change::Application::open(call) : tolerance.error();
  auto cluster = application ? machines::RunningCluster::open(call) : application.error();
  if (!cluster) return cluster.error();
  Tuning tuning(*cluster, invocation.runner, *tolerance);
  if (auto checked = tuning.check(); !checked) return checked.error();
  auto plan = tuning.first_change(*application);
  const auto begun = plan ? application->run(*std::move(plan), &invocation.runner) : plan.error();
  if (!begun) return begun.error();
  if (!*begun) return application->finish();
  if (!call.has(change::kDryRun)) {
    if (auto changed = tuning.change_nodes(); !changed) return changed.error();
  }
  return application->complete(tuning.last_change());
}

}  // namespace systole::crmd::cluster_command
