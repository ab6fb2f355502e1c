// Connects the event stream, the navigation and the keyboard to the views.

import { follow } from "./api.js";
import { badge, byId, el, fill, icon, printable } from "./dom.js";
import { refreshDrawerHistory, updateDrawer } from "./drawer.js";
import { clock, sentence } from "./format.js";
import { focusRow, searchGrid, showGrid } from "./grid.js";
import { HistoryList } from "./history.js";
import { showBanner, showOverview } from "./overview.js";
import { refreshSilence } from "./silence.js";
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
let status = null;
let view = "overview";

function showConnection(reason, lastContact) {
  const name = status?.cluster.name;
  let state = reason ? "Stale" : sentence(status.health);
  if (!reason && !status.cluster.quorate) state = "No quorum";
  document.title = printable([state, name, "Systole"].filter(Boolean).join(" · "));
  document.body.classList.toggle("is-stale", Boolean(reason));
  fill(byId("connection"), badge(reason ? { tone: "bad", icon: "warning", text: "Stale" } : { tone: "good", icon: "pulse", text: "Live" }));
  byId("stale").hidden = !reason;
  fill(byId("stale"), reason && [icon("warning"), el("p",
    el("b", lastContact ? `This page is stale: it shows the state of ${clock(lastContact)}. ` : "The cluster's state is unknown. "),
    reason.replace(/\.?$/, "."), " The page keeps trying.")]);
}

function draw() {
  const query = search.value.trim();
  byId("overview").hidden = view !== "overview" || !status;
  recent.search(query);
  entries.search(query);
  searchGrid(query);
  showWhatIf(view === "what-if", query);
  if (status) showOverview(status, query);
}

function navigate() {
  const wanted = location.hash.slice(1);
  view = Object.hasOwn(VIEWS, wanted) ? wanted : "overview";
  for (const link of document.querySelectorAll("nav a")) link.ariaCurrent = link.hash === `#${view}` ? "page" : null;
  const listsHistory = view !== "overview" && view !== "what-if";
  document.body.classList.toggle("is-overview", view === "overview");
  byId("history").hidden = !listsHistory;
  byId("history-title").textContent = VIEWS[view];
  recent.select(view === "overview" ? { view: "incidents" } : null);
  entries.select(listsHistory ? { view, since: byId("period").value } : null);
  draw();
}

function switchTheme() {
  const { dataset } = document.documentElement;
  dataset.theme = dataset.theme === "dark" ? "light" : "dark";
  try {
    localStorage.setItem("systole-theme", dataset.theme);
  } catch {
    // Without storage, the choice lasts until the page is loaded again.
  }
}

function onKey(event) {
  if (event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey || byId("drawer").open) return;
  if (event.target === byId("period")) return;
  const views = Object.keys(VIEWS);
  if (event.target === search) {
    if (!["ArrowDown", "Enter"].includes(event.key) || view !== "overview") return;
    focusRow(0);
  } else if (event.key === "/") search.select();
  else if (/^\d$/.test(event.key) && views[event.key - 1]) location.hash = views[event.key - 1];
  else if (event.key === "ArrowDown" && event.target === document.body && view === "overview") focusRow(0);
  else return;
  event.preventDefault();
}

byId("theme").append(icon("theme"));
byId("theme").title = byId("theme").ariaLabel = "Switch between the light and the dark theme";
byId("theme").addEventListener("click", switchTheme);
fill(byId("connection"), badge({ tone: "idle", icon: "clock", text: "Connecting" }));
search.addEventListener("input", draw);
byId("period").addEventListener("change", navigate);
document.addEventListener("keydown", onKey);
addEventListener("hashchange", navigate);
navigate();

follow({
  status(latest) {
    status = latest;
    fill(byId("cluster-name"), status.cluster.name);
    byId("overview").hidden = view !== "overview";
    showConnection(null);
    showBanner(status);
    showOverview(status, search.value.trim());
    showGrid(status);
    updateDrawer(status);
  },
  history() {
    recent.refresh();
    entries.refresh();
    refreshDrawerHistory();
    refreshSilence();
  },
  whatIf: refreshWhatIf,
  stale: showConnection,
});
