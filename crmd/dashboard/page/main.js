// Connects the event stream, the navigation and the keyboard to the views.

import { updateActions } from "./actions.js";
import { follow } from "./api.js";
import { badge, byId, el, fill, icon, printable } from "./dom.js";
import { refreshDrawerHistory, updateDrawer } from "./drawer.js";
import { clock, sentence } from "./format.js";
import { focusRow, searchGrid, showGrid } from "./grid.js";
import { HistoryList } from "./history.js";
import { onLoginChange, refreshLogin } from "./login.js";
import { PHONE, showBanner, showOverview } from "./overview.js";
import { onTimeChosen, pastTime, refreshTimeRange, showPresent } from "./past.js";
import { showServices } from "./services.js";
import { refreshSilence } from "./silence.js";
import { offerThemes } from "./theme_button.js";
import { refreshWhatIf, showWhatIf } from "./what_if.js";

const VIEWS = {
  overview: "Overview",
  incidents: "Incidents",
  changes: "Configuration changes",
  availability: "Availability",
  events: "Events",
  "what-if": "What if",
};
const recent = new HistoryList(byId("recent"), { limit: 4, brief: true });
const entries = new HistoryList(byId("entries"), { limit: 50 });
const search = byId("search");
let live = null;
let past = null; // What onTimeChosen() has reported.
let status = null; // The one of the two that is shown.
let staleness = null;
let view = "overview";

function showConnection() {
  const { reason, lastContact } = staleness ?? {};
  let state = reason ? "Stale" : sentence(live.health);
  if (!reason && !live.cluster.quorate) state = "No quorum";
  document.title = printable([state, live?.cluster.name, "Systole"].filter(Boolean).join(" · "));
  document.body.classList.toggle("is-stale", Boolean(reason));
  let look = reason ? { tone: "bad", icon: "warning", text: "Stale" } : { tone: "good", icon: "pulse", text: "Live" };
  if (past && !reason) look = { tone: "accent", icon: "clock", text: "Past" };
  fill(byId("connection"), badge(look));
  byId("stale").hidden = !reason;
  fill(byId("stale"), reason && [icon("warning"), el("p",
    el("b", lastContact && !past ? `This page is stale: it shows the state of ${clock(lastContact)}. ` : "The cluster's present state is unknown. "),
    reason.replace(/\.?$/, "."), " The page keeps trying.")]);
  updateActions(live, (reason && "This page is stale.") ?? (past && "This page shows the past."));
  if (status) showBanner(status);
}

/** Shows the moment of the slider, or else the present. */
function showStatus() {
  status = past ? past.status : live;
  document.body.classList.toggle("is-past", Boolean(past));
  byId("past").hidden = !past;
  fill(byId("past"), past && [icon("clock"), el("p", past.error
    ? [el("b", `The state of ${clock(past.moment)} is unknown. `), sentence(past.error)]
    : [el("b", `This is the cluster as it was at ${clock(past.moment)}. `), !staleness && `It is ${live.health} now.`])]);
  byId("banner").hidden = !status;
  showConnection();
  if (!status) byId("no-quorum").hidden = true;
  drawOverview();
  if (!status) return;
  showGrid(status);
  updateDrawer(status);
}

function draw() {
  const query = search.value.trim();
  recent.search(query);
  entries.search(query);
  searchGrid(query);
  showWhatIf(view === "what-if", query);
  drawOverview();
}

function drawOverview() {
  byId("overview").hidden = view !== "overview" || !status;
  if (status) for (const show of [showServices, showOverview]) show(status, search.value.trim());
}

const selectRecent = () => recent.select(view === "overview" ? { view: "incidents", until: pastTime() ?? "" } : null);

function navigate() {
  const wanted = location.hash.slice(1);
  view = Object.hasOwn(VIEWS, wanted) ? wanted : "overview";
  for (const link of document.querySelectorAll("nav a")) link.ariaCurrent = link.hash === `#${view}` ? "page" : null;
  if (past && view !== "overview") showPresent();
  const listsHistory = view !== "overview" && view !== "what-if";
  document.body.classList.toggle("is-overview", view === "overview");
  byId("history").hidden = !listsHistory;
  byId("history-title").textContent = VIEWS[view];
  selectRecent();
  entries.select(listsHistory ? { view, since: byId("period").value } : null);
  draw();
}

function onKey(event) {
  if (event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey || document.querySelector("dialog[open]")) return;
  if (event.target.matches("#time-field")) return;
  const views = Object.keys(VIEWS);
  if (event.target === search && event.key === "Escape") {
    search.value = "";
    search.blur();
    draw();
  } else if (event.target === search) {
    if (!["ArrowDown", "Enter"].includes(event.key) || view !== "overview") return;
    focusRow(0);
  } else if (event.key === "/") search.select();
  else if (/^\d$/.test(event.key) && views[event.key - 1]) location.hash = views[event.key - 1];
  else if (event.key === "ArrowDown" && event.target === document.body && view === "overview") focusRow(0);
  else return;
  event.preventDefault();
}

offerThemes();
fill(byId("connection"), badge({ tone: "idle", icon: "clock", text: "Connecting" }));
search.addEventListener("input", draw);
byId("period").addEventListener("change", navigate);
document.addEventListener("keydown", onKey);
PHONE.addEventListener("change", () => live && showStatus());
addEventListener("hashchange", () => {
  for (const dialog of document.querySelectorAll("dialog[open]")) dialog.close();
  navigate();
});
onLoginChange(() => status && showBanner(status));
navigate();

onTimeChosen((chosen) => {
  past = chosen;
  selectRecent();
  if (live) showStatus();
});
follow({
  status(latest) {
    live = latest;
    staleness = null;
    fill(byId("cluster-name"), live.cluster.name);
    showStatus();
  },
  history() {
    recent.refresh();
    entries.refresh();
    refreshDrawerHistory();
    refreshSilence();
    refreshTimeRange();
  },
  whatIf: refreshWhatIf,
  connected: refreshLogin,
  stale(reason, lastContact) {
    staleness = { reason, lastContact };
    if (past) showStatus();
    else showConnection();
  },
});
