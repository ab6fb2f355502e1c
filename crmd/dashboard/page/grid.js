// The resource-by-node grid. A long grid has elements only for the rows near the viewport.

import { badge, byId, el, fill, icon, opener } from "./dom.js";
import { count } from "./format.js";
import { buildGrid, CELLS, nodeLook, troubleOf, visibleRows } from "./model.js";

const ROW_HEIGHT = 40; // As in grid.css.
const WHOLE_UP_TO = 100;
const SORTED_FROM = 20; // A shorter grid fits on a screen, and keeps the order of the configuration.
const MARGIN_ROWS = 8;
const LABELS_UP_TO = 5; // With more nodes, the cells show only icons.

const viewport = byId("grid");
const body = viewport.querySelector("tbody");
const filter = { query: "", problemsOnly: false, collapsed: new Set() };
let grid = { columns: [], tree: [] };
let dc = null;
let rows = [];

function heading(node) {
  const look = nodeLook(node);
  const role = node.name === dc ? "DC" : node.kind !== "cluster" && node.kind;
  return el(`th.node.${look.tone}`, { scope: "col", title: `${node.name}: ${look.text}` },
    opener("node", node.name, el("span.name", node.name, role && el("span.tag", role)), badge(look)));
}

function cell(row, node) {
  const found = row.cells.get(node.name);
  const kind = node.state === "online" ? "td.node" : "td.node.away";
  if (!found) return el(kind);
  const look = CELLS[found.state];
  const marked = found.failed && !["failed", "failures"].includes(found.state);
  return el(kind, { "data-state": found.state, "data-on": node.name, title: `${row.id} on ${node.name}: ${look.text}` },
    badge(look), marked && el("span.mark.warn", { role: "img", "aria-label": CELLS.failures.text }, icon("warning")));
}

/** Names the nodes for layouts that have no room for words in the cells. */
function whereText(row) {
  const promoted = row.where.filter((name) => row.cells.get(name).state === "promoted");
  if (promoted.length === 1) return `promoted on ${promoted[0]}`;
  return row.where.length > 2 ? count(row.where.length, "node") : row.where.join(", ");
}

function rowElement(row, index) {
  const toggle = row.children.length > 0 && el("button.toggle",
    { type: "button", tabindex: -1, "aria-expanded": row.open, "aria-label": `Members of ${row.id}` }, icon("chevron"));
  return el(`tr.depth${row.depth}`, { "data-resource": row.id, "data-index": index, "aria-rowindex": index + 2 },
    el("th", { scope: "row", title: row.id }, el("div.resource", toggle || el("span.toggle"), opener("resource", row.id,
      el("span.name", row.id, row.kind !== "primitive" && el("span.tag", row.kind)),
      el("span.detail", row.detail ?? count(row.children.length, "member"))))),
    el("td.state", badge(row.state), el("span.where", { title: row.where.join(", ") }, whereText(row))),
    grid.columns.map((node) => cell(row, node)));
}

function drawRows() {
  let first = 0;
  let end = rows.length;
  if (rows.length > WHOLE_UP_TO) {
    const screenful = Math.ceil(innerHeight / ROW_HEIGHT);
    const top = Math.min(Math.floor(viewport.scrollTop / ROW_HEIGHT), rows.length - screenful);
    first = Math.max(0, top - MARGIN_ROWS);
    end = Math.min(end, top + screenful + MARGIN_ROWS);
  }
  const spacer = (length) => {
    const element = el("tr.spacer", { "aria-hidden": true });
    element.style.height = `${length * ROW_HEIGHT}px`;
    return element;
  };
  fill(body, spacer(first), rows.slice(first, end).map((row, index) => rowElement(row, first + index)), spacer(rows.length - end));
}

function draw() {
  rows = visibleRows(grid.tree, filter);
  const filtered = filter.query || filter.problemsOnly;
  byId("overview").classList.toggle("dense", grid.columns.length > LABELS_UP_TO);
  viewport.firstElementChild.setAttribute("aria-rowcount", rows.length + 1);
  fill(viewport.querySelector("thead"), el("tr",
    el("th", { scope: "col" }, "Resource"), el("th.state", { scope: "col" }, "State"), grid.columns.map(heading)));
  drawRows();
  byId("row-count").textContent = filtered ? `${count(rows.length, "row")} found` : "Select one to see why it is there";
  byId("no-rows").hidden = rows.length > 0;
  byId("no-rows").textContent = filtered ? "No resource matches." : "No resources are configured.";
  byId("fold").hidden = filtered || !grid.tree.some((row) => row.children.length);
  byId("fold").textContent = filter.collapsed.size ? "Expand all" : "Collapse all";
}

function setOpen(row, open) {
  if (open) filter.collapsed.delete(row.id);
  else if (row.children.length) filter.collapsed.add(row.id);
  draw();
}

/** Moves the keyboard focus to a row, and scrolls to it. */
export function focusRow(wanted) {
  const index = Math.max(0, Math.min(rows.length - 1, wanted));
  const top = index * ROW_HEIGHT;
  const room = viewport.clientHeight - viewport.querySelector("thead").offsetHeight - ROW_HEIGHT;
  viewport.scrollTop = Math.min(top, Math.max(viewport.scrollTop, top - room));
  drawRows();
  body.querySelector(`[data-index="${index}"] .link`)?.focus();
}

function onKey(event) {
  const index = Number(event.target.closest("tr").dataset.index);
  const steps = { ArrowDown: 1, ArrowUp: -1, PageDown: 10, PageUp: -10, Home: -Infinity, End: Infinity };
  if (event.altKey || event.ctrlKey || event.metaKey) return;
  if (event.key in steps) focusRow(index + steps[event.key]);
  else if (event.key === "ArrowLeft" || event.key === "ArrowRight") setOpen(rows[index], event.key === "ArrowRight");
  else return;
  event.preventDefault();
}

export function showGrid(status) {
  const isFirst = grid.tree.length === 0;
  grid = buildGrid(status);
  dc = status.cluster.dc;
  // A long grid has its failed rows first, and opens with its healthy groups collapsed.
  const length = visibleRows(grid.tree, { collapsed: new Set() }).length;
  if (length > SORTED_FROM) grid.tree.sort((a, b) => troubleOf(b) - troubleOf(a));
  if (isFirst && length > WHOLE_UP_TO) {
    filter.collapsed = new Set(grid.tree.filter((row) => row.children.length && !troubleOf(row)).map((row) => row.id));
  }
  draw();
}

export function searchGrid(query) {
  if (query !== filter.query) viewport.scrollTop = 0;
  filter.query = query;
  draw();
}

body.addEventListener("keydown", onKey);
body.addEventListener("click", (event) => {
  if (!event.target.closest("button.toggle")) return;
  event.stopPropagation();
  const row = rows[event.target.closest("tr").dataset.index];
  setOpen(row, !row.open);
});
viewport.addEventListener("scroll", () => rows.length > WHOLE_UP_TO && drawRows());
addEventListener("resize", drawRows);
byId("problems-only").addEventListener("change", (event) => {
  filter.problemsOnly = event.target.checked;
  draw();
});
byId("fold").addEventListener("click", () => {
  filter.collapsed = new Set(filter.collapsed.size ? [] : grid.tree.filter((row) => row.children.length).map((row) => row.id));
  draw();
});
fill(byId("legend"), Object.values(CELLS).map(badge));
