// The panel with the details of one resource or node. It follows the cluster while it is open.

import { actionsFor } from "./actions.js";
import { coalesce, get } from "./api.js";
import { badge, byId, el, fill, icon, opener, table } from "./dom.js";
import { HistoryList } from "./history.js";
import { nodeLook, resourceLook, serviceLook, withMembers } from "./model.js";
import { failureEntry } from "./overview.js";
import { pastTime } from "./past.js";
import { explanation } from "./why.js";

const dialog = byId("drawer");
const [facts, why, past] = [el("div"), el("div"), el("div")];
const pastSection = el("section", el("h3", "Incidents"), past);
const incidents = new HistoryList(past, { limit: 5, brief: true });
let subject = null;
let status = null;

const section = (title, ...content) => el("section", el("h3", title), content);
const lines = (title, items) => items.length > 0 && section(title, el("ul.items", items.map((item) => el("li", item))));
const pairs = (entries) => el("dl", entries.filter(([, value]) => value).map(([name, value]) => [el("dt", name), el("dd", value)]));

function trouble(concerns) {
  return [lines("Problems", status.problems.filter(concerns).map((each) => each.message)),
    lines("Failures", status.failures.filter(concerns).map((each) => failureEntry(each, status)))];
}

function resourceFacts(name) {
  const instances = status.resources.filter((each) => each.configured_id === name || each.id === name);
  if (!instances.length) return el("p.empty", "This resource is not in the configuration.");
  const ids = new Set(withMembers(status, name).flatMap((each) => [each.id, each.configured_id]));
  const service = status.services.find((each) => each.name === name);
  const [first] = instances;
  const parent = status.resources.find((each) => each.id === first.parent)?.configured_id;
  return [pairs([["State", badge(service ? serviceLook(service, first) : resourceLook(instances))], ["Notes", service?.notes],
    [first.agent ? "Agent" : "Kind", first.agent ?? first.kind],
    ["Member of", parent && opener("resource", parent)],
    ["Active on", [...new Set(instances.flatMap((each) => each.nodes))].join(", ")]]),
  trouble((each) => ids.has(each.resource))];
}

function nodeFacts(name) {
  const node = status.nodes.find((each) => each.name === name);
  if (!node) return el("p.empty", "This node is not in the configuration.");
  const active = status.resources.filter((each) => each.kind === "primitive" && each.nodes.includes(name));
  const attributes = Object.entries(node.attributes);
  return [pairs([["State", badge(nodeLook(node))], ["Reason", node.unclean_reason], ["ID", node.id],
    ["Kind", `${node.kind} node${status.cluster.dc === name ? ", DC" : ""}`], ["Host", node.host],
    ["Can be fenced", node.can_be_fenced ? "yes" : "no"], ["Cannot be fenced because", node.fence_obstacle],
    ["Disk error", node.disk_error],
    ["Overridden configurations", node.conflict_files.join(", ")]]),
  trouble((each) => each.node === name),
  attributes.length > 0 && section("Attributes", table(["Name", "Value"], attributes.map(([key, value]) => [key, el("code", value)]))),
  active.length > 0 && section("Resources", table(["Resource", "Role", "State"],
    active.map((each) => [opener("resource", each.configured_id), each.role, badge(resourceLook([each]))])))];
}

const explain = coalesce(async () => {
  const asked = subject;
  if (asked?.kind !== "resource") return;
  let content;
  try {
    const answer = await get(`explain/${encodeURIComponent(asked.name)}${pastTime() ? `?at=${pastTime()}` : ""}`);
    content = answer["pacemaker-result"].explanation.flatMap((each) => each.resource).map((each) => explanation(each));
  } catch (error) {
    content = el("div.notice.warn", icon("warning"), el("p", el("b", "There is no explanation. "), error.message));
  }
  if (asked === subject) fill(why, section("Why", content));
});

export function updateDrawer(latest) {
  status = latest;
  if (!subject) return;
  fill(facts, subject.kind === "node" ? nodeFacts(subject.name) : resourceFacts(subject.name));
  explain();
}

export const refreshDrawerHistory = () => incidents.refresh();

function open(kind, name) {
  if (!status) return;
  subject = { kind, name };
  fill(byId("drawer-title"), name);
  actionsFor(subject);
  fill(why, kind === "resource" && section("Why", el("p.empty", "Loading…")));
  pastSection.hidden = kind !== "resource";
  incidents.select(kind === "resource" ? { view: "incidents", resource: name, until: pastTime() ?? "" } : null);
  updateDrawer(status);
  if (!dialog.open) dialog.showModal();
}

let returnTo = null;
byId("drawer-body").append(actionsFor(null), facts, why, pastSection);
byId("drawer-close").addEventListener("click", () => dialog.close());
dialog.addEventListener("close", () => {
  if (dialog.open) return;
  subject = null;
  incidents.select(null);
  // An update may have replaced the element that had the focus.
  if (returnTo && !document.querySelector("main :focus")) document.querySelector(`main [data-key="${CSS.escape(returnTo)}"]`)?.focus();
});
document.addEventListener("click", (event) => {
  if (event.target === dialog) dialog.close();
  const target = event.target.closest("[data-resource], [data-node]");
  if (!target) return;
  if (!dialog.open) returnTo = (target.querySelector(".link") ?? target).dataset.key;
  const kind = "resource" in target.dataset ? "resource" : "node";
  open(kind, target.dataset[kind]);
});
