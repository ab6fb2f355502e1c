// The health banner, the summary, and the cards beside the grid.

import { commandButton } from "./actions.js";
import { badge, byId, disclosure, el, fill, icon, opener } from "./dom.js";
import { clock, count, duration, matches, score, sentence, words } from "./format.js";
import { HEALTH, nodeLook } from "./model.js";

const SHOWN = 4;
/** There, the banner must leave room for the resources. */
export const PHONE = matchMedia("(max-width: 600px)");
const OCF_CODES = ["ok", "error", "invalid parameter", "unimplemented", "insufficient privileges", "not installed",
  "not configured", "not running", "promoted", "failed while promoted"];

/** The first items, and the others behind a disclosure. */
function shortList(key, items, render, shown = SHOWN) {
  const list = (part) => el("ul.items", part.map((item) => el("li", render(item))));
  return [list(items.slice(0, shown)), items.length > shown && disclosure(key, `${items.length - shown} more`, () => list(items.slice(shown)))];
}

/** The status's own message. The name of its subject opens the details, and a repair that the page can run is a button. */
function problemText(problem) {
  const kind = problem.resource ? "resource" : "node";
  const button = !problem.repair_node && commandButton(problem.command);
  const at = button ? problem.shown.lastIndexOf(problem.command) : -1;
  const parts = (at < 0 ? problem.shown : problem.shown.slice(0, at)).split(/([\w.:-]*\w)/);
  const name = parts.indexOf(problem[kind]);
  if (name >= 0) parts[name] = el("b", opener(kind, problem[kind]));
  return [parts, at < 0 ? button && [" ", button] : [button, problem.shown.slice(at + problem.command.length)]];
}

/** A lost node or lost quorum explains the resources that are down, so a long list must not hide it. */
function causesFirst(problems) {
  if (problems.length <= SHOWN) return problems;
  const causes = problems.filter((each) => !each.resource).slice(0, SHOWN / 2);
  return [...causes, ...problems.filter((each) => !causes.includes(each))];
}

function problemLine(problem) {
  const look = HEALTH[problem.severity] ?? HEALTH.degraded;
  return [el(`span.mark.${look.tone}`, { role: "img", "aria-label": look.text }, icon(look.icon)),
    el("span", problemText(problem), problem.since && el("span.muted", ` since ${clock(problem.since)}`))];
}

export function showBanner(status) {
  const look = HEALTH[status.health] ?? HEALTH.degraded;
  const problems = status.problems.filter((each) => each.shown);
  const summary = problems.length ? count(problems.length, "problem") : status.resources.length ? "Everything that should run is running." : "No resources are configured.";
  byId("banner").className = `live ${look.tone}`;
  fill(byId("banner"),
    el("div.verdict", el("span.emblem", icon(look.icon)), el("div", el("h1", look.text), el("p", summary))),
    problems.length > 0 && el("div.problems", shortList("problems", causesFirst(problems), problemLine, PHONE.matches ? 1 : SHOWN)));
  byId("partial").hidden = !status.partial;
  byId("no-quorum").hidden = status.cluster.quorate;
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

/** A current copy is not green, because it can have problems all the same. The banner lists those. */
function copyLines(copy) {
  const look = copy.state === "current" ? { tone: "idle", icon: "ring" } : HEALTH.degraded;
  const text = copy.percent === null ? sentence(copy.state) : `Syncing, ${copy.percent} %`;
  return el("div", el("div.line", `${copy.mirror} on ${copy.node}`, badge({ ...look, text })),
    Boolean(copy.notes) && el("div.muted", sentence(copy.notes)));
}

function showFacts({ cluster, nodes, resources, services, witness }) {
  const fact = (label, value, more) => el("div.card.fact", el("span.muted", label), el("div.value", value), more);
  const ratio = (part, whole) => [part.toLocaleString("en"), el("small", ` of ${whole.toLocaleString("en")}`)];
  const state = (good, text, tone = "bad") => [el(`span.mark.${good ? "good" : tone}`, icon(good ? "check" : "warning")), text];
  const machines = nodes.filter((node) => node.kind !== "bundle");
  const tones = services.map((each) => (each.health !== "down" && (each.state === "stopped" || each.stopped_member) ? "idle" : HEALTH[each.health].tone));
  const devices = new Set(resources.filter((each) => each.agent?.startsWith("stonith:")).map((each) => each.configured_id));
  const online = machines.filter((node) => node.state === "online");
  const fenceable = online.filter((node) => node.can_be_fenced).length;
  const fencing = !cluster.fencing_enabled ? state(false, "Disabled", "warn")
    : state(fenceable === online.length, fenceable === online.length ? "Enabled" : [fenceable, el("small", ` of ${count(online.length, "node")}`)]);
  fill(byId("facts"),
    fact("Nodes online", ratio(online.length, machines.length),
      [meter(machines.map((node) => nodeLook(node).tone)), cluster.version_message && el("span.detail", cluster.version_message)]),
    fact("Services running", ratio(tones.filter((each) => each === "good" || each === "warn").length, tones.length), meter(tones)),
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
  card("mirrors", "Mirrors", (status.mirror_copies ?? []).filter((each) => matches(query, each.mirror, each.node)), copyLines);
  card("drill", "Last drill", status.cluster.last_drill ? [status.cluster.last_drill] : [], (drill) => el("div",
    el("div.line", `${duration(Math.max(0, Date.parse(status.time) - Date.parse(drill.time)) / 1000)} ago`,
      badge({ ...HEALTH[{ passed: "healthy", failed: "down" }[drill.result] ?? "degraded"], text: sentence(drill.result) })),
    el("p.muted", drill.summary)));
  card("tickets", "Tickets", status.tickets.filter((each) => matches(query, each.id)), (ticket) => el("div.line", ticket.id,
    badge(ticket.granted && !ticket.standby ? { ...HEALTH.healthy, text: "Granted" }
      : { tone: "idle", icon: "stop", text: ticket.granted ? "Inactive" : "Revoked" })));
}
