#include "crmd/admin/cli/check/rules.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "policy/view/readiness.h"

namespace systole::crmd::check_command {
namespace {

namespace readiness = model::readiness_rule;

template <const std::string_view& kId>
constexpr Rule observed(Severity severity) {
  return {kId, severity, [](const Facts& facts) { return find_observed(facts, kId); }, true};
}

constexpr Rule kRules[] = {
    {"fencing-disabled", Severity::kError, find_disabled_fencing, false},
    {"node-without-fencing", Severity::kError, find_nodes_without_fencing, true},
    {"fencing-broken", Severity::kError, find_fencing_faults, true},
    {"witness-uncovered", Severity::kError, find_uncovered_resources, true},
    {"witness-node-count", Severity::kError, find_witness_without_two_nodes, true},
    {"witness-shares-switch", Severity::kWarning, find_witness_on_shared_switch, false},
    {"ping-counts-as-fencing", Severity::kError, find_pings_that_fence, true},
    {"fence-timeout-short", Severity::kError, find_short_fence_timeouts, true},
    {"watchdog-unusable", Severity::kError, find_unusable_watchdog, false},
    {"sbd-qdevice-timeout", Severity::kError, find_sbd_faster_than_qdevice, false},
    {"sbd-msgwait-short", Severity::kError, find_short_msgwait, false},
    {"two-node-quorum", Severity::kError, find_two_nodes_without_quorum, true},
    {"corosync-conf-invalid", Severity::kError, find_refused_corosync_conf, false},
    {"qdevice-no-vote", Severity::kError, find_qdevice_without_vote, false},
    {"missing-parameter", Severity::kError, find_missing_parameters, true},
    {"drbd-constraints", Severity::kError, find_unconstrained_drbd_mounts, true},
    {"mirror-can-lose-writes", Severity::kError, find_unconverted_mirrors, false},
    {"enabled-at-boot", Severity::kError, find_enabled_units, false},
    {"started-by-unit", Severity::kError, find_other_starters, true},
    {"mounted-at-boot", Severity::kError, find_boot_mounts, true},
    {"engine-autostart", Severity::kError, find_engine_autostarts, true},
    {"umbrella-unit", Severity::kError, find_umbrella_units, true},
    {"agent-missing", Severity::kError, find_missing_agents, true},
    observed<readiness::kPortTaken>(Severity::kError),
    observed<readiness::kAddressMissing>(Severity::kError),
    observed<readiness::kNetworkMissing>(Severity::kError),
    observed<readiness::kDiskNotWritable>(Severity::kError),
    observed<readiness::kDataOutside>(Severity::kError),
    {"unit-not-guarded", Severity::kWarning, find_units_without_condition, true},
    {"agent-invalid", Severity::kWarning, find_invalid_agents, true},
    observed<readiness::kFileDiffers>(Severity::kWarning),
    observed<readiness::kPackageDiffers>(Severity::kWarning),
    observed<readiness::kAccountDiffers>(Severity::kWarning),
    observed<readiness::kHostDiffers>(Severity::kWarning),
    observed<readiness::kImageDiffers>(Severity::kWarning),
    observed<readiness::kGuestDiffers>(Severity::kWarning),
    observed<readiness::kNotListening>(Severity::kWarning),
    {"fence-race", Severity::kWarning, find_fence_race, true},
    {"fence-delay-short", Severity::kWarning, find_short_fence_delay, true},
    {"vote-ignores-service", Severity::kWarning, find_vote_for_lowest_id, false},
    {"quorum-ignored", Severity::kWarning, find_ignored_quorum, false},
    {"interlock-not-enforced", Severity::kWarning, find_unenforced_interlock, false},
    {"fence-shares-power", Severity::kWarning, find_fencing_that_shares_power, true},
    {"kdump-misplaced", Severity::kWarning, find_misplaced_kdump, true},
    {"untested-drbd-driver", Severity::kWarning, find_untested_drivers, false},
    {"cyrus-without-journal", Severity::kWarning, find_cyrus_without_journal, true},
    {"single-link", Severity::kWarning, find_single_link, false},
    {"consensus-short", Severity::kWarning, find_short_consensus, false},
    {"qdevice-odd-nodes", Severity::kWarning, find_qdevice_with_odd_nodes, false},
    {"silence-above-tolerance", Severity::kWarning, find_silence_above_tolerance, false},
    {"near-miss", Severity::kWarning, find_near_miss, false},
    {"no-stickiness", Severity::kWarning, find_missing_stickiness, true},
    {"watchdog-timeout-short", Severity::kWarning, find_short_watchdog_timeout, false},
    {"no-monitor", Severity::kWarning, find_missing_monitors, true},
    {"no-role-monitor", Severity::kWarning, find_missing_role_monitors, true},
    {"timeout-below-advice", Severity::kWarning, find_timeouts_below_advice, true},
    {"timeout-below-unit", Severity::kWarning, find_timeouts_below_unit, true},
    {"timeout-near-duration", Severity::kWarning, find_timeouts_near_durations, true},
    {"unknown-parameter", Severity::kWarning, find_unknown_parameters, false},
    {"misspelled-meta", Severity::kWarning, find_misspelled_meta, false},
    {"leftover-constraint", Severity::kWarning, find_leftover_constraints, false},
    {"maintenance", Severity::kWarning, find_maintenance, false},
    {"promotable-without-notify", Severity::kWarning, find_missing_notifications, true},
    {"drill-failed", Severity::kWarning, find_failed_drill, false},
};

}  // namespace

std::span<const Rule> all_rules() {
  return kRules;
}

base::Result<std::vector<Suppression>> parse_suppressions(std::string_view text) {
  std::vector<Suppression> suppressions;
  for (const std::string_view word : base::split(text, ", \t\n")) {
    const std::string_view id = word.substr(0, word.find(':'));
    const auto is_named = [id](const Rule& rule) { return rule.id == id; };
    // The status shares the property, and has one rule of its own.
    if (id != policy::view::kNoFailoverRule &&
        std::none_of(std::begin(kRules), std::end(kRules), is_named)) {
      std::vector<std::string> ids;
      for (const Rule& rule : kRules) ids.emplace_back(rule.id);
      std::sort(ids.begin(), ids.end());
      return {base::Errc::kUsage,
              base::cat("there is no rule '", id, "'; the rules are ", base::join(ids, ", "))};
    }
    suppressions.push_back(
        {std::string(id), std::string(word.substr(std::min(word.size(), id.size() + 1)))});
  }
  return suppressions;
}

Findings run_rules(const Facts& facts, const std::vector<Suppression>& suppressions) {
  Findings findings;
  for (const Rule& rule : kRules) {
    if (rule.needs_whole_cib && !facts.whole_cib) continue;
    for (Finding& finding : rule.run(facts)) {
      finding.id = rule.id;
      finding.severity = rule.severity;
      finding.suppressed =
          std::any_of(suppressions.begin(), suppressions.end(), [&](const Suppression& each) {
            return model::is_accepted(
                base::cat(each.id, each.subject.empty() ? "" : ":", each.subject), rule.id,
                finding.subject);
          });
      findings.push_back(std::move(finding));
    }
  }
  return findings;
}

}  // namespace systole::crmd::check_command
