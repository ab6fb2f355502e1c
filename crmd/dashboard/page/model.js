// Turns the status into the rows and columns of the grid. It does not touch the document.

import { matches, sentence, words } from "./format.js";

const look = (tone, icon, text) => ({ tone, icon, text });

export const HEALTH = { healthy: look("good", "check", "Healthy"), degraded: look("warn", "warning", "Degraded"), down: look("bad", "cross", "Down") };
/** What a cell can show. Where several instances share a cell, the first entry that applies wins. */
export const CELLS = {
  failed: look("bad", "cross", "Failed"),
  unknown: look("warn", "question", "Unknown"),
  pending: look("info", "clock", "In progress"),
  promoted: look("accent", "star", "Promoted"),
  unpromoted: look("good", "ring", "Unpromoted"),
  started: look("good", "check", "Here"),
  planned: look("info", "arrow", "Planned"),
  failures: look("warn", "warning", "Has failed"),
};
const PRECEDENCE = Object.keys(CELLS);
const ARRIVALS = new Set(["start", "move", "migrate", "recover"]);
const STOP_REASONS = { disabled: "Disabled", ticket: "No ticket", removed: "Removed" };

export function nodeLook(node) {
  if (node.state === "unclean") return look("bad", "warning", "Unclean");
  if (node.state === "offline") return node.should_be_online ? look("bad", "cross", "Offline") : look("idle", "stop", "Offline");
  if (node.state !== "online") return look("info", "clock", sentence(words(node.state)));
  if (node.shutting_down) return look("warn", "clock", "Shutting down");
  if (node.maintenance) return look("warn", "pause", "Maintenance");
  if (node.standby) return look("warn", "pause", "Drained");
  if (node.disk_error) return look("warn", "warning", "Disk error");
  return look("good", "check", "Online");
}

/** The state of a resource, or of all instances of one. */
export function resourceLook(instances) {
  const some = (test) => instances.some(test);
  const [first] = instances;
  const tone = some((each) => each.health === "down") ? "bad" : "warn";
  if (some((each) => each.multiple_active)) return look("bad", "warning", "Multiple active");
  if (some((each) => each.blocked)) return look("bad", "pause", "Blocked");
  if (some((each) => each.state === "failed")) return look("bad", "cross", "Failed");
  if (some((each) => each.maintenance)) return look("warn", "pause", "Maintenance");
  if (some((each) => !each.managed)) return look("warn", "pause", "Unmanaged");
  if (some((each) => each.state === "unknown")) return CELLS.unknown;
  if (some((each) => each.state === "starting")) return look("info", "clock", "Starting");
  if (!some((each) => each.state !== "stopped")) {
    return some((each) => each.should_run) ? look(tone, "cross", "Down") : look("idle", "stop", STOP_REASONS[first.stop_reason] ?? "Stopped");
  }
  if (instances.every((each) => each.state === "running" && each.health === "down" && !each.instances)) return look("bad", "warning", "Not serving");
  const counts = first.instances;
  let text = first.state === "partial" ? "Partial" : "Running";
  if (counts) text = counts.promoted_expected && !counts.promoted ? "Not promoted" : `Running ${counts.running}/${counts.expected}`;
  return some((each) => each.health !== "healthy") ? look(tone, "warning", text) : look("good", "check", text);
}

/** A service is only green if the status has nothing to say about it. */
export function serviceLook(service, resource) {
  const own = resourceLook([resource]);
  const whole = own.tone === "good" && service.stopped_member ? look("idle", "stop", "Partly stopped") : own;
  return own.tone === "good" && service.health !== "healthy" ? { ...HEALTH.degraded, text: whole.text } : whole;
}

/** The resources with this name, followed by their members. Members follow their parent in the list, so one pass finds all. */
export function withMembers(status, name) {
  const ids = new Set();
  return status.resources.filter((each) => (each.id === name || each.configured_id === name || ids.has(each.parent)) && ids.add(each.id));
}

export function groupBy(items, key) {
  const groups = new Map();
  for (const item of items) {
    if (!groups.has(key(item))) groups.set(key(item), []);
    groups.get(key(item)).push(item);
  }
  return groups;
}

class Builder {
  constructor(status) {
    this.nodes = new Map(status.nodes.map((node) => [node.name, node]));
    this.services = new Map(status.services.map((each) => [each.name, each]));
    this.children = groupBy(status.resources, (each) => each.parent);
    this.pending = groupBy(status.pending_operations, (each) => each.resource);
    this.planned = groupBy(status.planned_actions, (each) => each.resource);
    this.failures = groupBy([...status.failures, ...status.fail_counts], (each) => each.resource);
  }

  leaves(resource) {
    return resource.kind === "primitive" ? [resource] : (this.children.get(resource.id) ?? []).flatMap((each) => this.leaves(each));
  }

  /** Maps node names to {state, failed}. What runs inside a bundle appears on the container's host. */
  cells(leaves) {
    const cells = new Map();
    const put = (name, state) => {
      const node = this.nodes.get(name);
      const column = node?.kind === "bundle" ? node.host : name;
      if (!column) return;
      const cell = cells.get(column) ?? { state, failed: false, active: false };
      if (PRECEDENCE.indexOf(state) < PRECEDENCE.indexOf(cell.state)) cell.state = state;
      cell.failed ||= state === "failures";
      cell.active ||= state !== "failures" && state !== "planned";
      cells.set(column, cell);
    };
    for (const leaf of leaves) {
      const about = (index) => index.get(leaf.id) ?? index.get(leaf.configured_id) ?? [];
      for (const name of leaf.nodes) {
        if (this.nodes.get(name)?.state === "unclean" || leaf.state === "unknown") put(name, "unknown");
        else if (leaf.state === "failed") put(name, "failed");
        else if (leaf.state === "starting") put(name, "pending");
        else put(name, leaf.role in CELLS ? leaf.role : "started");
      }
      for (const each of about(this.pending)) if (each.operation !== "monitor") put(each.node, "pending");
      for (const each of about(this.planned)) if (ARRIVALS.has(each.kind) && !each.blocked) put(each.node, "planned");
      for (const each of about(this.failures)) put(each.node, "failures");
    }
    return cells;
  }

  /** The instances of a clone share a row, and a clone of one primitive has no row for its member. */
  rows(resources, depth) {
    return [...groupBy(resources, (each) => each.configured_id)].map(([id, instances]) => {
      const [first] = instances;
      const leaves = instances.flatMap((each) => this.leaves(each));
      const members = first.kind === "clone" ? leaves : instances.flatMap((each) => this.children.get(each.id) ?? []);
      let children = this.rows(members.filter((each) => !each.implicit || each.health === "down"), depth + 1);
      let detail = first.agent;
      const service = this.services.get(id);
      const names = [id, service?.addresses];
      if (first.kind === "clone" && children.length === 1) {
        detail = children[0].detail;
        names.push(children[0].id);
        children = [];
      }
      const cells = this.cells(leaves);
      const state = service ? serviceLook(service, first) : resourceLook(instances);
      const kind = first.kind === "clone" && first.instances?.promoted_expected ? "promotable" : first.kind;
      const troubled = ["bad", "warn"].includes(state.tone) || [...cells.values()].some((cell) => cell.failed);
      const where = [...cells].filter(([, cell]) => cell.active).map(([name]) => name);
      return { id, names, kind, detail, depth, state, troubled, cells, where, children };
    });
  }
}

export function buildGrid(status) {
  const builder = new Builder(status);
  return {
    columns: status.nodes.filter((node) => node.kind !== "bundle"),
    tree: builder.rows(builder.children.get(null) ?? [], 0),
  };
}

/** The ids and agents of a row and its members. */
export const textsOf = (row) => [row.names, row.detail, row.children.map(textsOf)];

/** 2 if a row or one of its members has failed or is down, 1 for lesser trouble, and otherwise 0. */
export const troubleOf = (row) => Math.max(row.state.tone === "bad" ? 2 : Number(row.troubled), ...row.children.map(troubleOf));

/** The rows to show, in order. A match keeps its parent and its members, and a filter overrides `collapsed`. */
export function visibleRows(tree, { query, problemsOnly, collapsed }, parentMatches = false) {
  return tree.flatMap((row) => {
    const found = parentMatches || matches(query, row.names, row.kind, row.detail, row.state.text, row.where);
    const below = visibleRows(row.children, { query, problemsOnly, collapsed }, found);
    if (!below.length && !(found && (!problemsOnly || row.troubled))) return [];
    const open = Boolean(query) || problemsOnly || !collapsed.has(row.id);
    return [{ ...row, open }, ...(open ? below : [])];
  });
}
