"""The planted bugs.

A mutant replaces a text that occurs exactly once in its file. `BUG` in the replacement is true only in a process whose
environment names that mutant, so one program has all of them.
"""

from dataclasses import dataclass


@dataclass(frozen=True)
class Patch:
    """Turns off a second guard that would hide a bug."""

    path: str
    old: str
    new: str


@dataclass(frozen=True)
class Mutant:
    """One planted bug."""

    name: str
    path: str
    old: str
    new: str
    options: tuple[str, ...] = ()  # For systole-sim: the kind of cluster in which the bug matters.
    also: Patch | None = None
    unit_test: str | None = None  # The test program that has to find it, instead of the simulator.


def skip(name: str, path: str, statement: str, *options: str) -> Mutant:
    """A mutant that leaves out a statement."""
    return Mutant(name, path, statement, f"if (!BUG) {statement}", options)


def only(*dimensions: str) -> tuple[str, ...]:
    """The options for clusters with these dimensions and no others."""
    return ("--basic", *(word for dimension in dimensions for word in ("--with", dimension)))


TRANSITION = "crmd/core/transition/"
OPERATIONS = "crmd/core/operations/"
REPLICATION = "crmd/core/replication/"
MEMBERSHIP = "crmd/core/membership/"
TWO_NODES = ("--nodes", "2")
MAJORITY_OF_THREE = ("--nodes", "3", "--quorum", "majority")
MANY_RESOURCES = ("--resources", "7")
# For a bug whose double start the interlock would refuse.
UNGATED = ("--interlock", "warn")

MUTANTS = [
    # The DC.
    Mutant("fencing-is-not-awaited", TRANSITION + "actions.cc", "request_fencing(state, transition, action);",
           "request_fencing(state, transition, action); if (BUG) return Started::kDone;", UNGATED),
    Mutant("failed-fencing-counts-as-done", TRANSITION + "fences.cc", "if (event.succeeded) {", "if (BUG || event.succeeded) {"),
    Mutant("action-is-confirmed-when-sent", TRANSITION + "actions.cc", "state.multicast(execute);",
           "state.multicast(execute); if (BUG) return Started::kDone;"),
    Mutant("owed-restart-is-forgotten", TRANSITION + "owed_work.cc", "entry.recorded = true;",
           'if (BUG && entry.action.operation == "start") continue; entry.recorded = true;', MANY_RESOURCES),
    Mutant("owed-notification-is-forgotten", TRANSITION + "owed_work.cc", "changes_[entry.action.id] = entry.action;",
           'if (!BUG || entry.action.operation != "notify") changes_[entry.action.id] = entry.action;'),
    # Planning while operations are in flight.
    Mutant("recovery-waits-for-every-operation", TRANSITION + "coordination.cc",
           "if (!coordination.telling.empty()) return false;",
           "if (!coordination.telling.empty() || (BUG && !state.operations.in_flight.empty())) return false;"),
    skip("operations-in-flight-hold-nothing", TRANSITION + "unfinished_work.cc",
         "work.push_back(work_in_flight(state.replica, flight));"),
    skip("dependents-are-not-held", "lib/model/holds.cc", "visits_.push_back({id, kDown, cause});", *MANY_RESOURCES),
    skip("dependencies-are-not-held", "lib/model/plan_units.cc", "units_[dependent].ties[kUp].push_back(other);",
         *MANY_RESOURCES),
    # Operations and their results.
    Mutant("failure-is-taken-for-success", OPERATIONS + "history.cc", "key && result.rc == key->target_rc;",
           "key && (BUG || result.rc == key->target_rc);", UNGATED),
    skip("held-results-are-dropped", OPERATIONS + "executor_link.cc",
         "for (const event::OperationFinished& held : event.held) on_operation_finished(state, held);"),
    skip("lost-monitors-are-not-noticed", OPERATIONS + "executor_link.cc", "reconcile_recurring(state, state.executors.local);",
         *only(), *TWO_NODES),
    Mutant("reload-forgets-the-promotion", OPERATIONS + "history.cc", "if (!reloads)",
           "if (BUG || !reloads)", unit_test="crmd_core_test"),
    # Membership.
    Mutant("lost-node-counts-as-shut-down", MEMBERSHIP + "membership.cc", "peer.leaving || peer.state == State::kLeft",
           "BUG || peer.leaving || peer.state == State::kLeft", (*UNGATED, "--splits")),
    Mutant("reboot-is-not-noticed", MEMBERSHIP + "membership.cc", "{.booted = !peer.incarnation.empty()",
           "{.booted = !BUG && !peer.incarnation.empty()"),
    skip("receipts-outlive-a-boot", MEMBERSHIP + "membership.cc", "peer.receipts = {};"),
    # Replication and storage.
    Mutant("change-is-acknowledged-before-the-write", REPLICATION + "redundancy.cc",
           "return static_cast<std::size_t>(copies) >=", "return BUG || static_cast<std::size_t>(copies) >="),
    Mutant("ancestor-may-win", REPLICATION + "ancestry.cc", "std::make_tuple(!is_ancestor(own),",
           "std::make_tuple(BUG ? node == preferred : !is_ancestor(own),", TWO_NODES),
    Mutant("overridden-configuration-is-not-kept", REPLICATION + "ancestry.cc",
           "if (provably_descends_from(winner, loser)) return false;",
           "if (BUG || provably_descends_from(winner, loser)) return false;", TWO_NODES),
    Mutant("file-is-not-flushed", "lib/cib/store/durable_file.cc", "if (::fsync(file.get())", "if (!BUG && ::fsync(file.get())"),
    Mutant("folder-is-not-flushed", "lib/cib/store/durable_file.cc", "if (::fsync(directory.get()) != 0)",
           "if (!BUG && ::fsync(directory.get()) != 0)", TWO_NODES),
    Mutant("file-is-replaced-in-place", "lib/cib/store/durable_file.cc", 'const std::string temporary = path + ".new";',
           'if (BUG) return write_file(path, text); const std::string temporary = path + ".new";'),
    # Messages.
    Mutant("pieces-of-an-old-ring-are-taken", "lib/cluster/fragments.cc",
           "if (header->ring != ring_) return std::vector<std::string>();",
           "if (!BUG && header->ring != ring_) return std::vector<std::string>();"),
    Mutant("long-message-is-not-repeated-after-a-join", "lib/cluster/fragments.cc", "if (pieces_back_ == 0) return;",
           "if (BUG || pieces_back_ == 0) return;", unit_test="lib_cluster_test"),
    # The executor.
    Mutant("result-is-not-held", "agents/executor/core/results.cc",
           "if (state.confirmation_expected || state.clients.empty()) hold(step, told);",
           "if (!BUG && (state.confirmation_expected || state.clients.empty())) hold(step, told);"),
    Mutant("running-agent-is-not-adopted", "agents/executor/core/restore.cc", "if (record.run != RunId() &&",
           "if (!BUG && record.run != RunId() &&"),
    Mutant("lost-run-counts-as-success", "agents/executor/core/results.cc",
           "  if (action.lost_before || action.cancelled || removed ||",
           "  if (BUG) return on_run_ended(step, run, {.code = ExitCode::kOk, .status = ExecutionStatus::kDone});"
           "  if (action.lost_before || action.cancelled || removed ||"),
    Mutant("monitor-reports-only-once", "agents/executor/core/results.cc", "|| !action.reported || changed)",
           "|| !action.reported || (changed && !BUG))"),
    # The fencer.
    Mutant("first-device-of-a-level-suffices", "fencing/core/attempts.cc", "  if (operation.cursor.step <",
           "  if (!BUG && operation.cursor.step <"),
    Mutant("last-failure-counts-as-success", "fencing/core/attempts.cc", "} else if (past_required_steps(operation)) {",
           "} else if (BUG || past_required_steps(operation)) {"),
    Mutant("watchdog-is-not-awaited", "fencing/core/watchdog.cc", ".after = lost ? wait.time : left",
           ".after = lost ? (BUG ? milliseconds(1000) : wait.time) : left", ("--watchdogs",)),
    Mutant("watchdog-wait-ignores-membership", "fencing/core/watchdog.cc", "&& !is_there(state, node) &&",
           "&& (BUG || !is_there(state, node)) &&", ("--watchdogs",)),
    # The planner.
    skip("start-does-not-wait-for-stop", "policy/ordering/implied.cc",
         "store(id, Task::kStop, id, Task::kStart, kOrder | kFirstImpliesThen | kRestart);", *UNGATED),
    skip("group-stops-in-any-order", "policy/ordering/implied.cc",
         "store(member, Task::kStop, *previous, Task::kStop, kOrder | kRestart);"),
    skip("group-starts-in-any-order", "policy/ordering/implied.cc",
         "store(*previous, Task::kStart, member, Task::kStart, kFirstImpliesThen | kUnrunnableBlocks);"),
    skip("promotion-does-not-wait-for-demotion", "policy/ordering/implied.cc",
         "store(instance, Task::kDemote, id, Task::kDemoted, kFirstShows);", *only(), *MANY_RESOURCES, *UNGATED),
    Mutant("one-instance-too-many-is-promoted", "policy/placement/promotion.cc", "(promoted < limit ||",
           "(promoted < limit + (BUG ? 1 : 0) ||", UNGATED),
    skip("migrate-from-does-not-wait", "policy/actions/migration.cc",
         "relate(Task::kMigrateTo, Task::kMigrateFrom, kOrder | kUnmigratableBlocks);", *MANY_RESOURCES, *UNGATED),
    # The dimensions.
    skip("stop-in-flight-loses-its-ties", "lib/model/holds.cc", "keep_ties({i, WaitReason::kEdit});", *only("resource-changes")),
    Mutant("deleted-resource-is-not-stopped", "policy/status/history.cc", "if (status.options.stop_removed_resources) {",
           "if (!BUG && status.options.stop_removed_resources) {", only("resource-changes")),
    Mutant("new-resource-id-is-not-probed", "policy/actions/probes.cc", "if (resource.removed || is_known_on(resource, node))",
           "if (resource.removed || is_known_on(resource, node) || (BUG && !at.active.empty() && resource.history.empty()))",
           (*only("resource-changes"), *UNGATED)),
    Mutant("start-does-not-wait-for-a-fencing", "lib/model/holds.cc", "    hold_for_fence_targets();",
           "if (!BUG) hold_for_fence_targets();", only(),
           Patch(TRANSITION + "actions.cc", "if (model::brings_service_to(action, node))",
                 "if (!BUG && model::brings_service_to(action, node))")),
    Mutant("added-node-is-doubted", TRANSITION + "description.cc", "if (!nodes.empty() && !may_have_missed_joins(state))",
           "if (!nodes.empty() && !may_have_missed_joins(state) && !BUG)", (*only("node-changes"), *MAJORITY_OF_THREE),
           Patch(MEMBERSHIP + "roster.cc", "if (!is_listed(state.replica.nodelist, node.number))",
                 "if (!BUG && !is_listed(state.replica.nodelist, node.number))")),
    Mutant("foreign-node-ids-are-kept", MEMBERSHIP + "node_entries.cc", "if (!nodes_section",
           "if (BUG || !nodes_section", only("node-changes")),
    Mutant("renumbered-node-keeps-its-old-entry", "crmd/core/renumbering.cc", "if (!former) continue;",
           "if (BUG || !former) continue;", (*only("node-changes"), *TWO_NODES),
           Patch(REPLICATION + "node_names.cc", "return entry.second == name;", "return !BUG && entry.second == name;")),
    Mutant("removed-node-returns", MEMBERSHIP + "node_removal.cc", "if (!is_present(state.agreement, number, peer) &&",
           "if (!BUG && !is_present(state.agreement, number, peer) &&", (*only("node-changes"), *MAJORITY_OF_THREE),
           Patch(MEMBERSHIP + "node_removal.cc", "if (!node || in_view(", "if (BUG || !node || in_view(")),
    skip("tickets-are-not-restored", "crmd/core/handover.cc", "  restore_tickets(state);", *only("tickets"), *TWO_NODES),
    skip("anti-colocation-has-no-order", "policy/ordering/constraints.cc", "keep_apart(colocation);", *only("anti-colocation")),
    Mutant("set-stops-in-any-order", "policy/ordering/constraints.cc", "  for (std::size_t i = 1; i < members.size(); ++i) {\n"
           "    store(members[i], invert(task)", "  for (std::size_t i = 1; !BUG && i < members.size(); ++i) {\n"
           "    store(members[i], invert(task)", only("sets")),
    skip("start-does-not-wait-for-capacity", "policy/ordering/implied.cc",
         "stored_.push_back({gate(node), ResourceTask{id, task}, kSameOrTarget});", *only("utilization")),
    Mutant("revoked-ticket-stops-nothing", "policy/placement/tickets.cc", "if (bans) ban_everywhere(",
           "if (bans && !(BUG && lost)) ban_everywhere(", only("tickets")),
    Mutant("node-maintenance-is-ignored", "policy/status/conclude.cc",
           "if (rsc.is_primitive() && status.node(node).maintenance) {",
           "if (!BUG && rsc.is_primitive() && status.node(node).maintenance) {", only("maintenance")),
    Mutant("start-does-not-wait-for-new-unfencing", "policy/actions/unfencing.cc", "plan_.order(unfence(node), id,",
           "if (!BUG || !has_access(node)) plan_.order(unfence(node), id,", only("unfencing")),
    skip("guest-is-fenced-before-its-machine-stops", "policy/actions/fencing.cc", "plan_.order(other, action, kImplied);",
         *only("guests"), *UNGATED),
    Mutant("watchdog-wait-assumes-both-sides-notice-at-once", "fencing/core/watchdog.cc", "time : std::max(time, least);",
           "time : BUG ? watchdog + milliseconds(4000) : std::max(time, least);",
           (*only("one-way"), "--watchdogs", "--nodes", "3", "--resources", "1")),
    Mutant("old-level-is-outvoted", "lib/base/peer_protocol.cc", "if (support(offer.range.highest) > support(choice.level))",
           "if (BUG ? offer.range.highest > choice.level : support(offer.range.highest) > support(choice.level))",
           unit_test="crmd_core_test"),
    # The history.
    Mutant("history-ignores-a-loss-without-quorum", "lib/history/outages.cc",
           "const bool works = nodes_.works_elsewhere(change);",
           "const bool works = nodes_.works_elsewhere(change); if (BUG && !change.quorate) return;",
           unit_test="lib_history_test"),
    Mutant("history-misses-the-loss-of-a-node", "lib/history/outages.cc", "    add_loss(event, change);",
           "    if (!BUG) add_loss(event, change);", only(),
           Patch("lib/history/outages.cc", "is_watched ? sure_until", "BUG || is_watched ? sure_until")),
    # This bug changes the history of many seeds, but the simulator's checks accept the result.
    Mutant("history-calls-a-failure-planned", "lib/history/instance_log.cc", "if (!end.planned) failure = end.occasion;",
           "if (!BUG && !end.planned) failure = end.occasion;", unit_test="lib_history_test"),
    Mutant("history-forgets-an-interrupted-stop", "lib/history/instance_log.cc", "const bool stopping = stop_ordered_at",
           "const bool stopping = !BUG && stop_ordered_at", only()),
    Mutant("history-ignores-a-lost-connection", "lib/history/remote_outages.cc", "if (!runs && doubt == nullptr) {",
           "if (!BUG && !runs && doubt == nullptr) {", only("guests"),
           Patch("lib/history/remote_outages.cc", "if (!nodes_[node].is_remote ||", "if (BUG || !nodes_[node].is_remote ||")),
    Mutant("history-calls-every-stop-a-recovery", "crmd/shell/history/cause_tracker.cc",
           "decision.recovery = decision.recovery || trigger.problem;",
           "decision.recovery = BUG || decision.recovery || trigger.problem;", only()),
    Mutant("history-counts-one-instance-as-the-whole-clone", "lib/history/outages.cc", "if (was_active && !elsewhere)",
           "if (was_active && (BUG || !elsewhere))", only(),
           Patch("lib/history/outages.cc", "if (has_started) {", "if (BUG || has_started) {")),
    Mutant("history-follows-the-wall-clocks", "lib/history/event_order.cc",
           "const bool close = std::chrono::abs(item.time - exact) <= kJitter;",
           "const bool close = BUG || std::chrono::abs(item.time - exact) <= kJitter;", only()),
    Mutant("history-counts-unknown-time-as-available", "lib/history/availability.cc", "without(configured, gaps);",
           "without(configured, BUG ? Coverage() : gaps);", only(),
           Patch("lib/history/availability.cc", "without(not_down, merged(std::move(times.unknown)));",
                 "without(not_down, BUG ? Coverage() : merged(std::move(times.unknown)));")),
    # The joins after a gap doubt the same services.
    Mutant("history-trusts-the-state-from-before-a-gap", "lib/history/availability.cc",
           "tracker.add_gap(period, cib ? cib->root() : xml::Element());",
           "if (!BUG) tracker.add_gap(period, cib ? cib->root() : xml::Element());",
           also=Patch("lib/history/outages.cc", "if (hosted.contains(subject)) continue;",
                      "if (BUG || hosted.contains(subject)) continue;"), unit_test="lib_history_test"),
    Mutant("history-names-the-wrong-node", "crmd/core/replication/recording.cc", "node->membership = event_id(membership);",
           "node->membership = event_id(membership); if (BUG && node->kind == NodeChange::Kind::kLost) "
           "node->node = node_name(state.replica, agreement.view.front());", only()),
]
