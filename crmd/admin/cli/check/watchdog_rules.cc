#include "crmd/admin/cli/check/fence_paths.h"
#include "crmd/admin/cli/check/fixes.h"
#include "crmd/admin/cli/check/rules.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;
using facts::Watchdog;

constexpr std::string_view kWatchdogProperty = "stonith-watchdog-timeout";

std::int64_t in_seconds(Milliseconds length) {
  return std::chrono::ceil<std::chrono::seconds>(length).count();
}

/// The last assignment wins, so appending works whether or not the file has the setting.
std::string set_sbd_setting(std::string_view name, std::string_view value) {
  return cat("sed -i -e '$a ", name, "=", value, "' -e '/^", name, "=/d' ", facts::sbd_path());
}

}  // namespace

Findings find_unusable_watchdog(const Facts& facts) {
  if (!wants_watchdog(facts)) return {};
  Finding finding{.subject = "",
                  .problem = cat(property_spelling(facts, kWatchdogProperty), " is set, but "),
                  .consequence =
                      "The watchdog cannot fence a failed node. Without another fence "
                      "device, its resources are not recovered.",
                  .fix = "",
                  .commands = {set_property(facts, kWatchdogProperty, "0")}};
  if (facts.corosync && !facts::single_failure(facts.corosync).watchdog_proves) {
    const bool two_node = facts::uses_two_node(*facts.corosync);
    const std::string_view setting = two_node ? "two_node" : "last_man_standing";
    finding.problem += cat("with Corosync's ", setting, " a node that is cut off ",
                           two_node ? "keeps" : "may keep", " quorum.");
    finding.fix =
        cat("Replace ", setting,
            " with a quorum device, or use a fence device and turn watchdog fencing off.");
    return {finding};
  }
  switch (facts.fencing.watchdog()) {
    case Watchdog::kOff:
    case Watchdog::kWorks:
    case Watchdog::kAssumed:
      return {};
    case Watchdog::kDisks:
      finding.problem += "sbd has disks (SBD_DEVICE) and keeps a node without quorum alive.";
      finding.fix = "Fence through the disks with fence_sbd, and turn watchdog fencing off.";
      break;
    case Watchdog::kNoSbd:
      finding.problem += "sbd does not run (have-watchdog is false).";
      finding.consequence = "The cluster services exit on every node that has no sbd.";
      finding.fix = "Turn watchdog fencing off until sbd runs on every node.";
      break;
    case Watchdog::kNotFollowing:
      finding.problem += "sbd does not follow the cluster's state (SBD_PACEMAKER is off).";
      finding.fix = "Turn SBD_PACEMAKER on for every node, and restart the cluster.";
      finding.commands = {set_sbd_setting("SBD_PACEMAKER", "yes")};
      break;
    case Watchdog::kNoDevice:
      finding.problem += "sbd uses no watchdog (SBD_WATCHDOG_DEV is /dev/null).";
      finding.consequence = "A node that hangs is not reset, so its resources can run twice.";
      finding.fix = "Give sbd the hardware watchdog on every node, and restart the cluster.";
      finding.commands = {set_sbd_setting("SBD_WATCHDOG_DEV", "/dev/watchdog")};
      break;
  }
  return {finding};
}

Findings find_short_watchdog_timeout(const Facts& facts) {
  if (!wants_watchdog(facts) || !facts.sbd || !facts.sbd->devices.empty()) return {};
  const Milliseconds watchdog = facts.sbd->watchdog_timeout;
  const Milliseconds configured = watchdog_property(facts).wait(watchdog);
  if (configured >= 2 * watchdog) return {};
  return {{.subject = "",
           .problem =
               cat(property_spelling(facts, kWatchdogProperty), " is ", cib_duration(configured),
                   ", less than twice the SBD_WATCHDOG_TIMEOUT of ", cib_duration(watchdog), "."),
           .consequence = cat("The cluster counts a lost node as reset after ",
                              cib_duration(watchdog_wait(facts)),
                              ". If the watchdog is late, the node's resources can run twice."),
           .fix = "Raise the property.",
           .commands = {set_property(facts, kWatchdogProperty, cib_duration(2 * watchdog))}}};
}

Findings find_sbd_faster_than_qdevice(const Facts& facts) {
  if (!facts.sbd || !facts.sbd->devices.empty() || !facts.corosync || !facts.corosync->device) {
    return {};
  }
  const Milliseconds sync_timeout = facts.corosync->device->sync_timeout;
  if (facts.sbd->watchdog_timeout >= sync_timeout) return {};
  const std::int64_t watchdog = in_seconds(sync_timeout) + 5;
  Finding finding{
      .subject = "",
      .problem =
          cat("SBD_WATCHDOG_TIMEOUT is ", cib_duration(facts.sbd->watchdog_timeout),
              ", less than the quorum device's sync_timeout of ", cib_duration(sync_timeout), "."),
      .consequence = "sbd does not trust the quorum, and the cluster services do not start.",
      .fix = "Raise the timeout on every node, and restart the cluster.",
      .commands = {set_sbd_setting("SBD_WATCHDOG_TIMEOUT", cat(watchdog))}};
  const Milliseconds longer = std::chrono::seconds(watchdog);
  if (wants_watchdog(facts) && watchdog_property(facts).wait(longer) < 2 * longer) {
    finding.commands.push_back(set_property(facts, kWatchdogProperty, cib_duration(2 * longer)));
  }
  return {finding};
}

Findings find_short_msgwait(const Facts& facts) {
  Findings findings;
  if (!facts.sbd) return findings;
  for (const auto& header : facts.sbd->headers) {
    if (header.msgwait >= 2 * header.watchdog) continue;
    findings.push_back(
        {.subject = header.device,
         .problem =
             cat("The msgwait of ", header.device, " is ", cib_duration(header.msgwait),
                 ", less than twice its watchdog timeout of ", cib_duration(header.watchdog), "."),
         .consequence = "Fencing can report success before the node is reset, so its resources "
                        "can run twice.",
         .fix = "Stop the cluster on all nodes, and write a new sbd header to the disk.",
         .commands = {cat("sbd -d ", base::shell_quote(header.device), " -1 ",
                          in_seconds(header.watchdog), " -4 ", 2 * in_seconds(header.watchdog),
                          " create")}});
  }
  return findings;
}

}  // namespace systole::crmd::check_command
