// The page of "systole dashboard --fleet": one row for each cluster, in the server's order, which is the worst first.

import { get } from "./api.js";
import { badge, byId, el, fill, icon } from "./dom.js";
import { clock, count, duration, matches, sentence } from "./format.js";
import { HEALTH as KNOWN } from "./model.js";
import { offerThemes } from "./theme_button.js";

const REFRESH_MS = 2000;
const HEALTH = { down: KNOWN.down, unknown: { tone: "accent", icon: "question", text: "Unknown" }, degraded: KNOWN.degraded, healthy: KNOWN.healthy };
const search = byId("search");
let clusters = [];
let lastContact = null;

function stateText({ health, errors, last_answer: answer }) {
  const failures = errors.map((text) => el("p.detail", text));
  if (health === "unknown") {
    return [answer ? `Last answer ${duration(answer.age_seconds)} ago: ${answer.health}` : "It has never answered", failures];
  }
  const more = answer.problems > 1 ? ` (and ${answer.problems - 1} more)` : "";
  return [`${answer.nodes_online} of ${count(answer.nodes, "node")} online`, !answer.quorate && el("b", ", no quorum"),
    answer.first_problem && el("p.detail", answer.first_problem, more), failures];
}

function pointsCell(points) {
  if (points === null || points === undefined) return el("td.points.absent", "–");
  return el("td.points", badge({ tone: points ? "warn" : "good", icon: points ? "warning" : "check", text: points || "None" }));
}

function row(cluster) {
  const answer = cluster.last_answer;
  const incident = answer?.last_incident;
  return el("tr", { "data-key": cluster.name, "data-health": cluster.health },
    el("th", { scope: "row" }, el("a", { href: cluster.url, "data-key": `link/${cluster.name}` }, cluster.name)),
    el("td.health", badge(HEALTH[cluster.health])), el("td.state", stateText(cluster)),
    pointsCell(answer?.single_points_of_failure),
    answer?.versions.length ? el("td.version", answer.versions.join(", ")) : el("td.version.absent", "–"),
    incident ? el("td.incident", el("time", clock(incident.time)), el("p", incident.summary)) : el("td.incident.absent", "–"));
}

function draw() {
  const shown = clusters.filter(({ name, health, errors, last_answer: answer }) =>
    matches(search.value.trim(), name, health, errors, answer?.first_problem, answer?.versions, answer?.last_incident?.summary));
  const totals = Object.entries(HEALTH).map(([name, look]) => [look, clusters.filter((each) => each.health === name).length]);
  fill(byId("totals"), totals.map(([look, number]) =>
    el(`div.card.fact.${number ? look.tone : "idle"}`, el("span.muted", look.text), el("div.value", el("span.mark", icon(look.icon)), number))));
  fill(byId("fleet").tBodies[0], shown.map(row));
  byId("no-rows").hidden = shown.length > 0 || !clusters.length;
}

function showConnection(reason) {
  const troubled = clusters.filter((each) => each.health !== "healthy").length;
  document.title = `${reason ? "Stale" : `${troubled} of ${clusters.length} not healthy`} · Fleet · Systole`;
  document.body.classList.toggle("is-stale", Boolean(reason));
  byId("stale").hidden = !reason;
  fill(byId("stale"), reason && [icon("warning"), el("p",
    el("b", lastContact ? `This page is stale: it shows the state of ${clock(lastContact)}. ` : "The state is unknown. "), sentence(reason))]);
}

async function refresh() {
  try {
    ({ clusters } = await get("fleet"));
    lastContact = Date.now();
    draw();
    showConnection(null);
  } catch (error) {
    showConnection(error.message);
  }
  setTimeout(refresh, REFRESH_MS);
}

offerThemes();
search.addEventListener("input", draw);
document.addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.target === search) return;
  search.select();
  event.preventDefault();
});
refresh();
