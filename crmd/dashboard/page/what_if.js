// Draws the JSON of "systole what-if": what each single failure would do to each service.

import { coalesce, get } from "./api.js";
import { badge, byId, el, fill, opener, table } from "./dom.js";
import { count, matches } from "./format.js";
import { groupBy } from "./model.js";

const EFFECTS = {
  stays: { tone: "good", icon: "check", text: "Stays" },
  shrinks: { tone: "idle", icon: "ring", text: "Shrinks" },
  restarts: { tone: "warn", icon: "clock", text: "Restarts" },
  moves: { tone: "accent", icon: "arrow", text: "Moves" },
  stops: { tone: "bad", icon: "stop", text: "Stops" },
  blocked: { tone: "bad", icon: "pause", text: "Blocked" },
  duplicated: { tone: "bad", icon: "warning", text: "Runs twice" },
};
const MOST_COLUMNS = 12;
const MOST_ROWS = 200;
const MOST_NAMES = 8;

let report = null;
let problem = null;
let visible = false;
let query = "";

function cell(change) {
  const look = EFFECTS[change?.effect ?? "stays"];
  if (change?.effect !== "moves") return badge(look);
  const nodes = change.promoted.length ? change.promoted : change.nodes;
  return badge({ ...look, text: nodes.length > 2 ? count(nodes.length, "node") : nodes.join(", ") });
}

function totals(all, resources) {
  const ids = new Set(resources.map((each) => each.id));
  const changes = all.filter((each) => ids.has(each.resource));
  return Object.entries(EFFECTS).map(([effect, look]) => {
    const number = effect === "stays" ? ids.size - changes.length : changes.filter((each) => each.effect === effect).length;
    return number > 0 && badge({ ...look, text: String(number) });
  });
}

function reasons(outcome) {
  const groups = groupBy(outcome.changes.filter((each) => each.reason), (each) => each.reason);
  return [...groups].map(([reason, changes]) => el("p.muted", changes.slice(0, MOST_NAMES).map((each) => each.resource).join(", "),
    changes.length > MOST_NAMES && ` and ${changes.length - MOST_NAMES} more`, `: ${reason}`));
}

function matrix() {
  // A search narrows the columns if it names services or their resources, and otherwise the rows.
  const services = report.services.filter((each) => matches(query, each.id));
  const named = services.length ? services : report.resources.filter((each) => matches(query, each.id));
  const resources = named.length ? named : report.services;
  const changesOf = (outcome) => (named.length && !services.length ? outcome.changes : outcome.service_changes);
  const counted = resources.length > MOST_COLUMNS;
  const rows = report.failures
    .filter((failure) => named.length || matches(query, failure.description))
    .toSorted((a, b) => b.outage - a.outage)
    .flatMap((failure) => failure.outcomes.map((outcome) => ({ failure, outcome })));
  if (!rows.length) return el("p.empty", "No service or failure matches the search.");
  const names = counted ? Object.values(EFFECTS).map((look) => look.text) : resources.map((each) => each.id);
  const headings = counted ? names : names.map((name) => opener("resource", name));
  // A phone has no room for columns, so there each cell has its heading.
  const labelled = (cells) => cells.map((each, index) => each && [el("span.column", names[index]), each]);
  return [
    table(["Failure", ...headings], rows.slice(0, MOST_ROWS).map(({ failure, outcome }) => [
      [el("b", failure.description, outcome.condition && `, ${outcome.condition}`), reasons(outcome),
        outcome === failure.outcomes[0] && failure.notes.map((note) => el("p.muted", note))],
      ...labelled(counted ? totals(changesOf(outcome), resources)
        : resources.map((each) => cell(changesOf(outcome).find((change) => change.resource === each.id)))),
    ])),
    rows.length > MOST_ROWS && el("p.empty", `${count(rows.length - MOST_ROWS, "more row")}; search for a node to see them.`),
    counted && el("p.empty", "The columns count services. Search for a service to see its own column."),
  ];
}

function draw() {
  if (!visible) return;
  const points = report?.single_points_of_failure;
  fill(byId("what-if-verdict"), report && badge(points
    ? { tone: "bad", icon: "warning", text: `${count(points, "single point")} of failure` }
    : { tone: "good", icon: "check", text: "No single point of failure" }));
  fill(byId("what-if-matrix"), !report ? el("p.empty", problem ?? "Loading…") : [
    el("div.assumptions",
      report.already_down.map((each) => el("p", badge(EFFECTS.stops), " ", el("b", each.resource), ` is down without any failure: ${each.reason}`)),
      el("p.muted", `Quorum: ${report.quorum}.`), report.notes.map((note) => el("p.muted", note))),
    report.resources.length ? matrix() : el("p.empty", "No resource is running."),
  ]);
}

/** Loads the matrix again, if it is on the screen. */
export const refreshWhatIf = coalesce(async () => {
  if (!visible) return;
  try {
    report = await get("what-if");
  } catch (error) {
    report = null;
    problem = error.message;
  }
  draw();
});

/** Shows or hides the matrix, and narrows it to a search text. */
export function showWhatIf(shown, text) {
  const appears = shown && !visible;
  visible = shown;
  query = text;
  byId("what-if").hidden = !shown;
  if (appears) refreshWhatIf();
  draw();
}
