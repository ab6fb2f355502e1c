#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/cli/check/facts.h"

namespace systole::crmd::check_command {

/// An error risks data or an outage at the next failure. A warning makes one more likely or longer.
enum class Severity { kWarning, kError };

struct Finding {
  std::string subject;  ///< the resource, node, constraint or disk; empty for the whole cluster
  std::string problem;
  std::string consequence;
  std::string fix;
  /// Shell commands that carry out the fix. The user has to replace words in capitals.
  std::vector<std::string> commands{};
  // run_rules() fills in the rest.
  std::string_view id{};
  Severity severity = Severity::kWarning;
  bool suppressed = false;
};

using Findings = std::vector<Finding>;

struct Rule {
  std::string_view id;  ///< released: users suppress findings by it
  Severity severity;
  Findings (*run)(const Facts& facts);
  /// It concludes something from what is absent, so it is wrong about a partly hidden CIB.
  bool needs_whole_cib;
};

std::span<const Rule> all_rules();

/// The cluster property that suppresses findings; its value is as for parse_suppressions().
inline constexpr std::string_view kIgnoreProperty = model::kAcceptedProperty;

struct Suppression {
  std::string id;
  std::string subject;  ///< empty: all findings of the rule
};

/// Reads `ID` and `ID:SUBJECT`, separated by commas or blanks. kUsage for an unknown id.
base::Result<std::vector<Suppression>> parse_suppressions(std::string_view text);

/// The findings of all rules, errors first.
Findings run_rules(const Facts& facts, const std::vector<Suppression>& suppressions);

// cluster_rules.cc
Findings find_ignored_quorum(const Facts& facts);
Findings find_unenforced_interlock(const Facts& facts);
Findings find_two_nodes_without_quorum(const Facts& facts);
Findings find_single_link(const Facts& facts);
Findings find_leftover_constraints(const Facts& facts);
Findings find_enabled_units(const Facts& facts);
Findings find_maintenance(const Facts& facts);
// readiness_rules.cc
Findings find_observed(const Facts& facts, std::string_view rule);
// corosync_rules.cc
Findings find_short_consensus(const Facts& facts);
Findings find_refused_corosync_conf(const Facts& facts);
Findings find_qdevice_without_vote(const Facts& facts);
Findings find_qdevice_with_odd_nodes(const Facts& facts);
// fencing_rules.cc
Findings find_disabled_fencing(const Facts& facts);
Findings find_nodes_without_fencing(const Facts& facts);
Findings find_fence_race(const Facts& facts);
Findings find_fencing_faults(const Facts& facts);
Findings find_vote_for_lowest_id(const Facts& facts);
Findings find_short_fence_delay(const Facts& facts);
Findings find_short_fence_timeouts(const Facts& facts);
// fence_level_rules.cc
Findings find_pings_that_fence(const Facts& facts);
Findings find_misplaced_kdump(const Facts& facts);
Findings find_fencing_that_shares_power(const Facts& facts);
// watchdog_rules.cc
Findings find_unusable_watchdog(const Facts& facts);
Findings find_short_watchdog_timeout(const Facts& facts);
Findings find_sbd_faster_than_qdevice(const Facts& facts);
Findings find_short_msgwait(const Facts& facts);
// witness_rules.cc
Findings find_uncovered_resources(const Facts& facts);
Findings find_witness_without_two_nodes(const Facts& facts);
Findings find_witness_on_shared_switch(const Facts& facts);
// operation_rules.cc
Findings find_missing_monitors(const Facts& facts);
Findings find_missing_role_monitors(const Facts& facts);
Findings find_timeouts_below_advice(const Facts& facts);
Findings find_timeouts_below_unit(const Facts& facts);
Findings find_timeouts_near_durations(const Facts& facts);
// attribute_rules.cc
Findings find_unknown_parameters(const Facts& facts);
Findings find_missing_parameters(const Facts& facts);
Findings find_misspelled_meta(const Facts& facts);
// stability_rules.cc
Findings find_near_miss(const Facts& facts);
Findings find_silence_above_tolerance(const Facts& facts);
Findings find_missing_stickiness(const Facts& facts);
// standby_rules.cc
Findings find_missing_agents(const Facts& facts);
Findings find_invalid_agents(const Facts& facts);
// unit_rules.cc
Findings find_umbrella_units(const Facts& facts);
Findings find_other_starters(const Facts& facts);
Findings find_units_without_condition(const Facts& facts);
Findings find_engine_autostarts(const Facts& facts);
Findings find_boot_mounts(const Facts& facts);
// takeover_rules.cc
Findings find_missing_notifications(const Facts& facts);
Findings find_failed_drill(const Facts& facts);

// drbd_rule.cc
Findings find_unconstrained_drbd_mounts(const Facts& facts);
Findings find_unconverted_mirrors(const Facts& facts);
Findings find_untested_drivers(const Facts& facts);

// mount_rules.cc
Findings find_cyrus_without_journal(const Facts& facts);

}  // namespace systole::crmd::check_command
