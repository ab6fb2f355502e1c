// Draws the entries of the history: incidents, configuration changes, events and availability.

import { badge, disclosure, el, icon, opener, table } from "./dom.js";
import { clock, count, duration, sentence, words } from "./format.js";

const PHASES = ["detect", "decide", "fence", "start"];
const OUTAGES_SHOWN = 3;
const DIFF_LINES_SHOWN = 16;
const KINDS = { configuration: "Configuration change", storage: "Storage problem", other: "Cluster activity" };

const time = (value) => el("time", { datetime: value, title: value }, clock(value));

/** An entry of a timeline, with its marker. */
const entry = (tone, symbol, ...content) => el("li.entry", el(`span.marker.${tone}`, icon(symbol)), el("div", content));

/** The phases of an outage as a bar. `longest` is the length in seconds that fills the width. */
function outageBar(outage, longest) {
  const name = [el("b", opener("resource", outage.resource)), outage.role === "promoted" && " (promoted role)"];
  if (outage.end === null) {
    return el("div.outage", el("div.line", el("span", name),
      badge(outage.planned ? { tone: "idle", icon: "stop", text: "Stopped" } : { tone: "bad", icon: "cross", text: "Still down" })));
  }
  // Nothing is detected or decided in a planned outage, and most of it is no start.
  if (outage.planned) return el("div.outage", el("div.line", el("span", name), el("span", `stopped for ${duration(outage.seconds)}`)));
  const phases = PHASES.filter((phase) => outage.phases[phase] > 0);
  const label = (phase) => `${phase} ${duration(outage.phases[phase])}`;
  const bar = el("div.bar", phases.map((phase) => {
    const segment = el(`span.phase.${phase}`, { title: label(phase) });
    segment.style.flexGrow = Math.round(outage.phases[phase] * 1000);
    return segment;
  }));
  bar.style.width = `${Math.max(4, (100 * outage.seconds) / (longest || 1))}%`;
  return el("div.outage", el("div.line", el("span", name), el("span", `down for ${duration(outage.seconds)}`)),
    bar, el("div.phases", phases.map((phase) => el("span", el(`i.phase.${phase}`), label(phase)))));
}

function eventSteps(incident) {
  const offset = (event) => `+${((Date.parse(event.time) - Date.parse(incident.time)) / 1000).toFixed(2)} s`.replace("+-", "-");
  return el("ol.steps", incident.events.map((event) =>
    el("li", el("time", { title: event.time }, offset(event)), el("span", event.text))));
}

export function incidentEntry(incident, brief = false) {
  const outages = incident.outages.toSorted((a, b) => (b.seconds ?? 1e12) - (a.seconds ?? 1e12));
  const longest = outages.reduce((most, each) => Math.max(most, each.seconds ?? 0), 0);
  const bars = (part) => part.map((each) => outageBar(each, longest));
  const shown = brief ? 1 : OUTAGES_SHOWN;
  const symbol = { configuration: "edit", node_joined: "check" }[incident.kind] ?? "pulse";
  // The bars show the phases, which the summary would repeat.
  const summary = incident.summary.replace(/ \(detect [^()]*\)$/, "").replaceAll(" -> ", " → ");
  return entry(incident.failure ? "bad" : "idle", incident.failure ? "warning" : symbol,
    el("div.line", el("b", KINDS[incident.kind] ?? sentence(words(incident.kind))), time(incident.time)),
    el("p.summary", summary), bars(outages.slice(0, shown)),
    !brief && outages.length > shown &&
      disclosure(`outages/${incident.id}`, count(outages.length - shown, "more outage"), () => el("div", bars(outages.slice(shown)))),
    !brief && disclosure(`events/${incident.id}`, count(incident.events.length, "event"), () => eventSteps(incident)));
}

function diff(hunks) {
  const kinds = { "+": "added", "-": "removed" };
  return el("div.diff", hunks.map((hunk) =>
    [el("div.path", hunk.path), hunk.lines.map((line) => el(`div.${kinds[line[0]] ?? "moved"}`, line))]));
}

export function changeEntry(change) {
  const lines = change.diff.reduce((sum, hunk) => sum + hunk.lines.length, 0);
  return entry("idle", "edit",
    el("div.line", el("span", el("b", change.sudo_user ?? change.user ?? "An unknown user"),
      change.sudo_user && ` (as ${change.user})`, change.client && ` with ${change.client}`,
      change.node && ` on ${change.node}`, el("span.tag", `version ${change.version}`)), time(change.time)),
    lines > DIFF_LINES_SHOWN ? disclosure(`diff/${change.id}`, count(lines, "changed line"), () => diff(change.diff))
      : lines > 0 && diff(change.diff));
}

export const eventEntry = (event) => el("li.event", time(event.time), el("span", el("span.tag", words(event.kind))), el("span", event.text));

export const gapEntry = (gap) =>
  entry("warn", "question", el("p.muted", `Nothing was recorded from ${clock(gap.begin)} to ${clock(gap.end)}.`));

export function availabilityTable(entries) {
  const length = (seconds) => (seconds ? duration(seconds) : "–");
  // Rounded down, so that an outage never shows as 100 %.
  const percent = (ratio) => `${(Math.floor(ratio * 1e5) / 1e3).toFixed(3)} %`;
  return table(["Resource", "Availability", "Outages", "Unplanned downtime", "Longest outage", "Planned downtime", "Observed", "Unknown"],
    entries.toSorted((a, b) => a.availability - b.availability).map((each) => [
      [opener("resource", each.resource), each.role === "promoted" && el("span.tag", "promoted"),
        each.members?.length > 0 && el("span.tag", "group"), " ",
        each.down && badge({ tone: "bad", icon: "cross", text: "Down" })],
      el("b", percent(each.availability)), each.outages, length(each.unplanned_seconds), length(each.longest_seconds),
      length(each.planned_seconds), length(each.observed_seconds), length(each.unknown_seconds)]));
}
