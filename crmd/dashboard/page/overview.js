// The health banner, the summary, and the cards beside the grid.

import { badge, byId, disclosure, el, fill, icon, opener } from "./dom.js";
import { clock, count, duration, matches, score, sentence, words } from "./format.js";
import { groupBy, nodeLook } from "./model.js";

const HEALTH = {
  healthy: { tone: "good", icon: "check", text: "Healthy" },
  degraded: { tone: "warn", icon: "warning", text: "Degraded" },
  down: { tone: "bad", icon: "cross", text: "Down" },
};
const WITHOUT_QUORUM = {
  stop: "This partition stops its resources.",
  freeze: "This partition keeps its resources running, but recovers none from the other nodes.",
  demote: "This partition demotes its promotable resources and stops the others.",
  fence: "The nodes of this partition will be fenced.",
  ignore: "This partition continues to run resources, because no-quorum-policy is “ignore”.",
};
const SHOWN = 4;
const LIMIT = 200;
/** There, the banner must leave room for the resources. */
export const PHONE = matchMedia("(max-width: 600px)");
const OCF_CODES = ["ok", "error", "invalid parameter", "unimplemented", "insufficient privileges", "not installed",
  "not configured", "not running", "promoted", "failed while promoted"];

/** The first items, and the others behind a disclosure. */
function shortList(key, items, render, shown = SHOWN) {
  const list = (part) => el("ul.items", part.map((item) => el("li", render(item))));
  return [list(items.slice(0, shown)), items.length > shown && disclosure(key, `${items.length - shown} more`, () =>
    el("div", list(items.slice(shown, LIMIT)),
      items.length > LIMIT && el("p.empty", `${items.length - LIMIT} more are not listed; “systole status” lists all.`)))];
}

/** A message that begins with a resource's id keeps that letter case. */
export function problemText({ message, resource }) {
  if (!resource || !message.startsWith(`${resource} `)) return sentence(message);
  return [el("b", resource), message.slice(resource.length)];
}

/** A lost node or lost quorum explains the resources that are down, so a long list must not hide it. */
function causesFirst(problems) {
  if (problems.length <= SHOWN) return problems;
  const causes = problems.filter((each) => !each.resource).slice(0, SHOWN / 2);
  return [...causes, ...problems.filter((each) => !causes.includes(each))];
}

function problemLine(problem) {
  const look = HEALTH[problem.severity] ?? HEALTH.degraded;
  const text = problemText(problem);
  const kind = problem.resource ? "resource" : problem.node && "node";
  return [el(`span.mark.${look.tone}`, { role: "img", "aria-label": look.text }, icon(look.icon)),
    el("span", kind ? opener(kind, problem[kind], text) : text, problem.since && el("span.muted", ` since ${clock(problem.since)}`))];
}

export function showBanner(status) {
  const look = HEALTH[status.health] ?? HEALTH.degraded;
  const down = new Set(status.problems.filter((each) => each.kind === "resource_down").map((each) => each.resource)).size;
  let summary = count(status.problems.length, "problem");
  if (down) summary = `${count(down, "resource")} down, ${summary} in all`;
  if (!status.problems.length) summary = status.resources.length ? "Everything that should run is running." : "No resources are configured.";
  byId("banner").className = `live ${look.tone}`;
  fill(byId("banner"),
    el("div.verdict", el("span.emblem", icon(look.icon)), el("div", el("h1", look.text), el("p", summary))),
    status.problems.length > 0 && el("div.problems", shortList("problems", causesFirst(status.problems), problemLine, PHONE.matches ? 1 : SHOWN)));

  const members = status.nodes.filter((node) => node.kind === "cluster" && node.state === "online").map((node) => node.name);
  byId("partial").hidden = !status.partial;
  byId("no-quorum").hidden = status.cluster.quorate;
  fill(byId("no-quorum"), !status.cluster.quorate && [icon("warning"), el("p", el("b", "This node has no quorum. "),
    members.length > 0 && `It sees only ${members.join(", ")}. `, WITHOUT_QUORUM[status.cluster.no_quorum_policy],
    " Resources may be running on nodes that it cannot reach, so check the dashboard of another node.")]);
}

/** A bar with one segment for each tone, as wide as its share. */
function meter(tones) {
  return el("div.meter", ["good", "info", "warn", "bad", "idle"].map((tone) => {
    const share = tones.filter((each) => each === tone).length;
    const segment = el(`span.${tone}`);
    segment.style.flexGrow = share;
    return share > 0 && segment;
  }));
}

/** The states of the primitives that run or should run. A clone counts only as many instances as it expects. */
function wantedStates(resources) {
  const expected = new Map();
  const states = [];
  for (const each of resources) expected.set(each.id, each.instances?.expected ?? expected.get(each.parent));
  const primitives = resources.filter((each) => each.kind === "primitive" && !each.implicit);
  for (const instances of groupBy(primitives, (each) => each.configured_id).values()) {
    const active = instances.filter((each) => each.nodes.length);
    const idle = instances.filter((each) => !each.nodes.length && each.should_run);
    const missing = (expected.get(instances[0].id) ?? 1) - active.length;
    states.push(...[...active, ...idle.slice(0, Math.max(0, missing))].map((each) => each.state));
  }
  return states;
}

function copyLines(copy, problems) {
  const worst = problems.find((each) =>
    each.kind.startsWith("mirror_") && each.resource === copy.mirror && (each.node ?? copy.node) === copy.node);
  const look = HEALTH[worst?.severity ?? (copy.state === "current" ? "healthy" : "degraded")];
  const text = copy.percent === null ? sentence(copy.state) : `Syncing, ${copy.percent} %`;
  return el("div", el("div.line", `${copy.mirror} on ${copy.node}`, badge({ ...look, text })),
    Boolean(copy.notes) && el("div.muted", sentence(copy.notes)));
}

function showFacts({ cluster, nodes, resources, problems, witness }) {
  const fact = (label, value, more) => el("div.card.fact", el("span.muted", label), el("div.value", value), more);
  const ratio = (part, whole) => [part.toLocaleString("en"), el("small", ` of ${whole.toLocaleString("en")}`)];
  const state = (good, text, tone = "bad") => [el(`span.mark.${good ? "good" : tone}`, icon(good ? "check" : "warning")), text];
  const machines = nodes.filter((node) => node.kind !== "bundle");
  const wanted = wantedStates(resources);
  const running = wanted.filter((each) => each === "running");
  const devices = new Set(resources.filter((each) => each.agent?.startsWith("stonith:")).map((each) => each.configured_id));
  const noDevice = problems.some((each) => each.kind === "no_fence_device");
  const incomplete = problems.some(({ kind }) => kind === "node_not_fenceable" || (kind.startsWith("witness_") && kind !== "witness_expiring"));
  const fencing = noDevice || incomplete ? state(false, noDevice ? "No device" : "Incomplete")
    : state(cluster.fencing_enabled, cluster.fencing_enabled ? "Enabled" : "Disabled", "warn");
  fill(byId("facts"),
    fact("Nodes online", ratio(machines.filter((node) => node.state === "online").length, machines.length),
      [meter(machines.map((node) => nodeLook(node).tone)), cluster.version_message && el("span.detail", cluster.version_message)]),
    fact("Resources running", ratio(running.length, wanted.length),
      meter(wanted.map((each) => ({ running: "good", starting: "info", unknown: "warn" })[each] ?? "bad"))),
    fact("Quorum", state(cluster.quorate, cluster.quorate ? "Quorate" : "No quorum"),
      el("span.detail", cluster.dc ? `The DC is ${cluster.dc}` : "No DC is elected")),
    fact("Fencing", fencing, [witness?.message && el("span.detail", witness.message),
      (devices.size > 0 || !witness) && el("span.detail", `${count(devices.size, "device")} configured`)]));
}

export function failureEntry(failure, status) {
  const counted = status.fail_counts.find((each) => each.resource === failure.resource && each.node === failure.node);
  const result = failure.execution_status === "done"
    ? `${OCF_CODES[failure.exit_code] ?? "exit code"} (${failure.exit_code})` : words(failure.execution_status);
  const facts = [sentence(result), failure.duration_ms > 0 && `took ${duration(failure.duration_ms / 1000)}`,
    counted && `fail count ${score(counted.count)}${counted.threshold && counted.threshold < 1e6 ? ` of ${counted.threshold}` : ""}`];
  return el("div.failure",
    el("div.line", el("span", el("b", opener("resource", failure.resource)), ` ${failure.operation} on ${failure.node}`),
      failure.time && el("time", { title: failure.time }, clock(failure.time))),
    failure.exit_reason && el("p.reason", failure.exit_reason), el("p.muted", facts.filter(Boolean).join(" · ")));
}

function card(id, title, items, render) {
  byId(id).hidden = !items.length;
  fill(byId(id), el("header", el("h2", title), el("span.tag", items.length)), shortList(id, items, render));
}

export function showOverview(status, query) {
  showFacts(status);
  const failures = status.failures.filter((each) => matches(query, each.resource, each.node, each.operation, each.exit_reason));
  failures.sort((a, b) => (b.time ?? "").localeCompare(a.time ?? ""));
  card("failures", "Failures", failures, (each) => failureEntry(each, status));
  const attempts = status.resources.filter((each) => each.next_attempt)
    .map((each) => ({ message: `Try ${each.id} again at ${new Date(each.next_attempt).toLocaleTimeString()}` }));
  card("planned", "Planned actions", [...status.planned_actions, ...attempts].filter((each) => matches(query, each.message)), (action) => [
    el(`span.mark.${action.blocked ? "bad" : "info"}`, { role: "img", "aria-label": action.blocked ? "Blocked" : "Planned" },
      icon(action.blocked ? "pause" : "arrow")),
    el("span", sentence(action.message))]);
  card("mirrors", "Mirrors", (status.mirror_copies ?? []).filter((each) => matches(query, each.mirror, each.node)),
    (copy) => copyLines(copy, status.problems));
  card("drill", "Last drill", status.cluster.last_drill ? [status.cluster.last_drill] : [], (drill) => el("div",
    el("div.line", `${duration(Math.max(0, Date.parse(status.time) - Date.parse(drill.time)) / 1000)} ago`,
      badge({ ...HEALTH[{ passed: "healthy", failed: "down" }[drill.result] ?? "degraded"], text: sentence(drill.result) })),
    el("p.muted", drill.summary)));
  card("tickets", "Tickets", status.tickets.filter((each) => matches(query, each.id)), (ticket) => el("div.line", ticket.id,
    badge(ticket.granted && !ticket.standby ? { ...HEALTH.healthy, text: "Granted" }
      : { tone: "idle", icon: "stop", text: ticket.granted ? "Standby" : "Revoked" })));
}
