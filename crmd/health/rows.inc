// The table of findings; table.h explains the columns. The ids are released. Findings of equal
// severity are listed in the order of their rows.
//
// PROBLEM(id, severity, alert, traits, subject, function, risk, repair)
//   degrades the cluster. Its function is in this folder, and is called for each subject.
// OBSERVED(id, severity, risk)
//   is a rule of the observer. It degrades the cluster through standby-not-ready, node-not-ready or job-problem.
// ADVICE(id, severity, traits, function)
//   does not degrade the cluster. Its function is in crmd/admin/cli/check, because it needs the
//   survey of that command.

// The cluster
PROBLEM("no-quorum", kError, kIfLasting, {}, Cluster, find_no_quorum,
        "This partition fences no node, and follows no-quorum-policy.", "Start the absent nodes.")
PROBLEM("no-dc", kError, kIfLasting, {}, Cluster, find_no_dc,
        "No failure is recovered.", "If this lasts, see journalctl -u pacemaker on each node.")
PROBLEM("no-fence-device", kError, kIfLasting, kNeedsPerson, Cluster, find_no_fence_device,
        "No service with data is started or recovered.", "")
PROBLEM("cluster-maintenance", kWarning, kNever, kNeedsPerson, Cluster, find_cluster_maintenance,
        "No failure is recovered.", "")
PROBLEM("all-resources-stopped", kWarning, kNever, kNeedsPerson, Cluster, find_all_stopped,
        "No service runs.", "")

// The witness
PROBLEM("node-held", kError, kAtOnce, kOfGuard | kNeedsPerson, Node, find_held_node,
        "The node's services answer no client.", "")
PROBLEM("witness-trouble", kError, kAtOnce, kOfGuard | kOfAnyNode, Node, find_witness_trouble,
        "The services stop if the other node fails.", "")
PROBLEM("witness-no-report", kError, kIfLasting, kOfGuard | kNeedsWholeCib, Node, find_silent_guard,
        "The services may stop if the other node fails.", "")
PROBLEM("witness-clone", kError, kAtOnce, kOfGuard, Node, find_clone_of_node,
        "A machine with outdated data can begin to serve.", "")
PROBLEM("witness-differs", kError, kIfLasting, kOfGuard | kOfRedundancy, Witness, find_two_witnesses,
        "Neither node can take over from the other.", "")
PROBLEM("witness-peer-unheard", kWarning, kIfLasting, kOfGuard | kOfRedundancy, Witness, find_unheard_peer,
        "The services depend on the witness alone.", "")
PROBLEM("witness-one-sided", kWarning, kIfLasting, kOfGuard | kOfRedundancy, Witness, find_one_sided_witness,
        "The services stop if the wrong node fails.", "")
PROBLEM("witness-expiring", kWarning, kAtOnce, kOfGuard, Witness, find_expiring_certificate,
        "Without a valid certificate, no service fails over.", "")
PROBLEM("witness-unused", kError, kIfLasting, kOfGuard | kNeedsWholeCib, Witness, find_unused_witness,
        "A lost node is not fenced by the witness.", "")
PROBLEM("witness-node-count", kError, kIfLasting, kOfGuard | kOfSettings | kNeedsWholeCib, Witness, find_wrong_node_count,
        "A witness decides only between two nodes, so it fences nobody.", "")
PROBLEM("witness-uncovered", kError, kIfLasting, kOfGuard | kOfSettings | kNeedsWholeCib, Uncovered, find_uncovered_resource,
        "A lost node cannot be fenced, so no service fails over.", "")

// Fencing and the interlock
PROBLEM("fencing-failed", kError, kAsEvent, kNeedsPerson | kIsEvent, FailedFencing, find_failed_fencing,
        "The node's resources start nowhere else.", "")
PROBLEM("interlock-refusal", kError, kAsEvent, kNeedsPerson, Refusal, find_refusal,
        "The resource stays where it is, or stopped.", "")
PROBLEM("leftover-claim", kError, kIfLasting, {}, Claim, find_leftover_claim,
        "The resource cannot start on another node.", "")

// The nodes
PROBLEM("node-unclean", kError, kAsEvent, {}, Node, find_unclean_node,
        "The node's resources start nowhere else until it is fenced.", "Wait for the fencing; systole status shows it.")
PROBLEM("node-pending", kWarning, kIfLasting, kNeedsPerson, Node, find_pending_node,
        "The node cannot take over.", "Check its connection.")
PROBLEM("node-offline", kWarning, kAsEvent, {}, Node, find_offline_node,
        "The node cannot take over.", "Start it, and run systole cluster start there.")
PROBLEM("node-shutting-down", kWarning, kNever, {}, Node, find_leaving_node,
        "The node cannot take over.", "Start it again when the work is finished.")
PROBLEM("node-not-fenceable", kError, kIfLasting, kOfRedundancy, Node, find_unfenceable_node,
        "If the node fails, its resources start nowhere else.", "")
PROBLEM("node-standby", kWarning, kNever, {}, Node, find_drained_node,
        "The node cannot take over.", "")
PROBLEM("node-maintenance", kWarning, kNever, {}, Node, find_node_maintenance,
        "No failure on the node is recovered.", "")
PROBLEM("configuration-conflict", kWarning, kAsEvent, {}, Node, find_conflict,
        "Somebody's change is not in force.", "")
PROBLEM("disk-error", kError, kAsEvent, {}, Node, find_disk_error,
        "The node can boot with an outdated configuration.", "Repair the disk, or free some space.")
PROBLEM("disk-low", kWarning, kIfLasting, {}, Node, find_low_disk,
        "The node cannot store the configuration or the history on a full disk.", "Free some space.")
PROBLEM("node-impaired", kWarning, kIfLasting, {}, Node, find_impairment,
        "The node may react late to a failure, or be fenced.", "Remove the cause; the node's log has the details.")
PROBLEM("stray-unit", kError, kIfLasting, {}, Node, find_stray_units,
        "The service can run on two nodes at once.", "")
PROBLEM("clock-offset", kWarning, kIfLasting, {}, Node, find_clock_offset,
        "The history has wrong times, and rules with times apply at the wrong moment.", "")
PROBLEM("link-down", kWarning, kAsEvent, {}, LostLink, find_lost_link,
        "The loss of the remaining link splits the cluster.", "Check the cables, switches and firewalls of that network.")

// The mirrors
PROBLEM("mirror-writes-wait", kError, kAtOnce, kOfCopy | kNeedsPerson, MirrorCopy, find_waiting_writes,
        "The service completes no write.", "")
PROBLEM("mirror-stalled", kError, kAtOnce, kOfCopy, MirrorCopy, find_stalled_disk,
        "The copy completes no write.", "")
PROBLEM("mirror-writes-blocked", kError, kIfLasting, kOfCopy, MirrorCopy, find_blocked_writes,
        "The service completes no write.", "")
PROBLEM("mirror-link-unfit", kError, kIfLasting, kOfCopy, MirrorCopy, find_unfit_link,
        "New writes reach only one copy.", "")
PROBLEM("mirror-needs-consent", kError, kAtOnce, kOfCopy | kNeedsPerson, MirrorCopy, find_needed_consent,
        "The service stays stopped.", "")
PROBLEM("mirror-split-brain", kError, kAtOnce, kOfCopy | kNeedsPerson, MirrorCopy, find_split_brain,
        "New writes reach only one copy.", "")
PROBLEM("mirror-not-current", kWarning, kIfLasting, kOfCopy, MirrorCopy, find_lagging_copy,
        "The service cannot fail over to this copy.", "Wait for the resync; systole mirror status shows it.")
PROBLEM("mirror-disk-unfit", kError, kIfLasting, kOfCopy, MirrorCopy, find_unfit_disk,
        "The service cannot fail over to this copy.", "")
PROBLEM("mirror-low-space", kWarning, kAtOnce, kOfCopy | kOfAnyNode | kOfMount, MirrorCopy, find_low_space,
        "The service's writes fail on a full file system.", "")
PROBLEM("mirror-file-system-errors", kError, kAtOnce, kOfCopy | kOfAnyNode | kOfMount, MirrorCopy, find_damage,
        "Further writes can damage more files.", "")
PROBLEM("mirror-copies-differ", kError, kAtOnce, kOfCopy, MirrorCopy, find_differing_copies,
        "After a failover, the service reads other data.", "")
PROBLEM("mirror-can-lose-writes", kError, kIfLasting, kOfSettings, Resource, find_unconverted_mirror,
        "A split of more than 90 s without fencing can lose completed writes. Nothing watches the disks or repairs the mirror.", "")

// The resources
PROBLEM("no-real-server", kWarning, kIfLasting, kOfAnyNode, UnservedDirector, find_unserved_director,
        "The director can serve no client.", "")
PROBLEM("address-conflict", kError, kIfLasting, kOfAnyNode, DisputedAddress, find_address_conflict,
        "Clients can reach the other machine instead of the service.", "")
PROBLEM("resource-down", kWarning, kIfLasting, kOfTransitions, Resource, find_down_resource,
        "The resource does not do its work.", "systole explain names the cause.")
PROBLEM("not-promoted", kWarning, kIfLasting, kOfTransitions, Resource, find_missing_promotion,
        "What needs the promoted instance does not run.", "systole explain names the cause.")
PROBLEM("instances-missing", kWarning, kIfLasting, kOfTransitions | kOfRedundancy, Resource, find_missing_instances,
        "The service has less capacity, and survives fewer failures.", "systole explain names the cause.")
PROBLEM("no-standby", kWarning, kIfLasting, kOfRedundancy, Resource, find_missing_standby,
        "The service stops if its node fails.", "")
PROBLEM("multiple-active", kError, kIfLasting, {}, Resource, find_multiple_active,
        "The copies can corrupt shared data.", "Unless the cluster is stopping them, stop all copies but one.")
PROBLEM("resource-blocked", kError, kIfLasting, kNeedsPerson, Resource, find_blocked_resource,
        "The resource is neither restarted nor moved.", "")
PROBLEM("resource-unmanaged", kWarning, kNever, {}, Resource, find_unmanaged_resource,
        "The resource is neither restarted nor moved.", "If the work is finished, let the cluster manage it again.")
PROBLEM("member-disabled", kWarning, kNever, {}, Resource, find_disabled_member,
        "The service runs only in part.", "")
PROBLEM("resource-not-stopped", kWarning, kIfLasting, kOfTransitions, Resource, find_unstopped_resource,
        "The resource goes on working.", "Wait for its stop; systole status shows it.")
PROBLEM("operation-failed", kWarning, kAsEvent, kIsEvent, Failure, find_failed_operation,
        "The cause may still exist.", "Remove the cause, and run systole cleanup.")
PROBLEM("threshold-reached", kWarning, kAsEvent, kNeedsPerson, FailCount, find_reached_threshold,
        "The resource cannot fail over to that node.", "")
PROBLEM("awaits-repair", kWarning, kAsEvent, {}, FailCount, find_avoided_node,
        "The resource may fail again after a failover to that node.", "")

// The standbys
PROBLEM("node-not-ready", kWarning, kSoon, {}, Finding, find_unready_node,
        "No service can fail over to the node.", "Correct that, or suppress the finding if it does no harm.")
PROBLEM("no-failover", kWarning, kIfLasting, {}, Finding, find_impossible_failover,
        "The service stops if its node fails.", "Correct that, or suppress the finding if it is intended.")
PROBLEM("order-cycle", kError, kIfLasting, kOfSettings, Finding, find_order_cycle,
        "The service stays stopped after its next stop, or after the loss of its node.", "Correct the constraints.")
PROBLEM("managed-twice", kError, kIfLasting, kOfAnyNode, Finding, find_resource_managed_twice,
        "The service can stop without a failure, or run on two nodes at once.", "")
PROBLEM("standby-not-ready", kWarning, kSoon, kOfAnyNode, Finding, find_unready_standby,
        kMayDiffer, "Correct that, or suppress the finding if it does no harm.")
PROBLEM("job-problem", kWarning, kSoon, {}, Finding, find_job_problem,
        "The job's work is not done, now or after a failover.", "Correct that, or suppress the finding if it does no harm.")
OBSERVED("port-taken", kError, kMayDiffer)
OBSERVED("address-missing", kError, kMayDiffer)
OBSERVED("network-missing", kError, kMayDiffer)
OBSERVED("disk-not-writable", kError, kMayDiffer)
OBSERVED("data-outside", kError, "After a failover, the service goes on without these data.")
OBSERVED("foreign-process", kError, "A move or a failover ends this program, and nothing starts it again.")
OBSERVED("reload-failed", kError, "The program runs with its old settings, and will probably fail at its next start.")
OBSERVED("job-unassigned", kWarning, "The job stays on its node after a failover.")
OBSERVED("job-failed", kWarning, "The job's work, such as a backup or a renewal, is not done.")
OBSERVED("file-differs", kWarning, kMayDiffer)
OBSERVED("package-differs", kWarning, kMayDiffer)
OBSERVED("account-differs", kWarning, "After a failover, logins may fail, or files may belong to another account.")
OBSERVED("host-differs", kWarning, kMayDiffer)
OBSERVED("image-differs", kWarning, kMayDiffer)
OBSERVED("guest-differs", kWarning, kMayDiffer)
OBSERVED("not-listening", kWarning, "Clients cannot reach the service at its address.")

// Risks that only `systole check` lists
ADVICE("fencing-disabled", kError, {}, find_disabled_fencing)
ADVICE("node-without-fencing", kError, kNeedsWholeCib, find_nodes_without_fencing)
ADVICE("fencing-broken", kError, kNeedsWholeCib, find_fencing_faults)
ADVICE("witness-shares-switch", kWarning, {}, find_witness_on_shared_switch)
ADVICE("ping-counts-as-fencing", kError, kNeedsWholeCib, find_pings_that_fence)
ADVICE("fence-timeout-short", kError, kNeedsWholeCib, find_short_fence_timeouts)
ADVICE("watchdog-unusable", kError, {}, find_unusable_watchdog)
ADVICE("sbd-qdevice-timeout", kError, {}, find_sbd_faster_than_qdevice)
ADVICE("sbd-msgwait-short", kError, {}, find_short_msgwait)
ADVICE("two-node-quorum", kError, kNeedsWholeCib, find_two_nodes_without_quorum)
ADVICE("corosync-conf-invalid", kError, {}, find_refused_corosync_conf)
ADVICE("qdevice-no-vote", kError, {}, find_qdevice_without_vote)
ADVICE("missing-parameter", kError, kNeedsWholeCib, find_missing_parameters)
ADVICE("drbd-constraints", kError, kNeedsWholeCib, find_unconstrained_drbd_mounts)
ADVICE("enabled-at-boot", kError, {}, find_enabled_units)
ADVICE("mounted-at-boot", kError, kNeedsWholeCib, find_boot_mounts)
ADVICE("engine-autostart", kError, kNeedsWholeCib, find_engine_autostarts)
ADVICE("umbrella-unit", kError, kNeedsWholeCib, find_umbrella_units)
ADVICE("agent-missing", kError, kNeedsWholeCib, find_missing_agents)
ADVICE("agent-invalid", kWarning, kNeedsWholeCib, find_invalid_agents)
ADVICE("fence-race", kWarning, kNeedsWholeCib, find_fence_race)
ADVICE("fence-delay-short", kWarning, kNeedsWholeCib, find_short_fence_delay)
ADVICE("vote-ignores-service", kWarning, {}, find_vote_for_lowest_id)
ADVICE("quorum-ignored", kWarning, {}, find_ignored_quorum)
ADVICE("interlock-not-enforced", kWarning, {}, find_unenforced_interlock)
ADVICE("fence-shares-power", kWarning, kNeedsWholeCib, find_fencing_that_shares_power)
ADVICE("kdump-misplaced", kWarning, kNeedsWholeCib, find_misplaced_kdump)
ADVICE("mirror-wrong-link", kWarning, {}, find_mirrors_on_wrong_links)
ADVICE("mirror-not-encrypted", kWarning, {}, find_unencrypted_mirrors)
ADVICE("untested-drbd-driver", kWarning, {}, find_untested_drivers)
ADVICE("cyrus-without-journal", kWarning, kNeedsWholeCib, find_cyrus_without_journal)
ADVICE("single-link", kWarning, {}, find_single_link)
ADVICE("consensus-short", kWarning, {}, find_short_consensus)
ADVICE("qdevice-odd-nodes", kWarning, {}, find_qdevice_with_odd_nodes)
ADVICE("silence-above-tolerance", kWarning, {}, find_silence_above_tolerance)
ADVICE("near-miss", kWarning, {}, find_near_miss)
ADVICE("cluster-not-enabled", kWarning, {}, find_disabled_cluster_units)
ADVICE("no-stickiness", kWarning, kNeedsWholeCib, find_missing_stickiness)
ADVICE("watchdog-timeout-short", kWarning, {}, find_short_watchdog_timeout)
ADVICE("no-monitor", kWarning, kNeedsWholeCib, find_missing_monitors)
ADVICE("no-role-monitor", kWarning, kNeedsWholeCib, find_missing_role_monitors)
ADVICE("timeout-below-advice", kWarning, kNeedsWholeCib, find_timeouts_below_advice)
ADVICE("timeout-below-unit", kWarning, kNeedsWholeCib, find_timeouts_below_unit)
ADVICE("ticket-wait-short", kError, kNeedsWholeCib, find_short_ticket_waits)
ADVICE("timeout-near-duration", kWarning, kNeedsWholeCib, find_timeouts_near_durations)
ADVICE("unknown-parameter", kWarning, {}, find_unknown_parameters)
ADVICE("misspelled-meta", kWarning, {}, find_misspelled_meta)
ADVICE("leftover-constraint", kWarning, {}, find_leftover_constraints)
ADVICE("maintenance", kWarning, {}, find_maintenance)
ADVICE("promotable-without-notify", kWarning, kNeedsWholeCib, find_missing_notifications)
ADVICE("drill-failed", kWarning, {}, find_failed_drill)

#undef PROBLEM
#undef OBSERVED
#undef ADVICE
