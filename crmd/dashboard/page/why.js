// Draws the JSON of "systole explain": why a resource is where it is.

import { badge, disclosure, el } from "./dom.js";
import { count, score, sentence, words } from "./format.js";

const RULES = {
  current: "It stays on its current node.",
  wished: "It goes to the node where it is wanted.",
  roomiest: "No node has room for all that must run together, and this node has the most.",
  unmanaged: "It is unmanaged, so the cluster leaves it where it is.",
  "stop-all-resources": "The cluster option stop-all-resources is set.",
  "no-instance": "The clone that it depends on has no instance that it could join.",
  "no-node": "No node can run it.",
};
const TIES = {
  capacity: "has more free capacity",
  load: "runs fewer resources",
  current: "already runs it",
  wish: "is where it is wanted",
  name: "comes first by name",
};
const SHOWN = 4;
const PARTS_OPEN = 1;

const amount = (value) => (value > 0 ? `+${score(value)}` : score(value));

function choice(resource) {
  const { placed_on: node, runner_up: second, decided_by: tie, chosen_by: rule } = resource;
  if (rule in RULES) return RULES[rule];
  if (!node || !rule) return null;
  if (!second) return `${node} is the only node that can run it.`;
  if (tie === "score") return `${node} has the highest score; it leads ${second} by ${score(resource.margin)}.`;
  return tie in TIES ? `${node} and ${second} have the same score, and ${node} ${TIES[tie]}.` : null;
}

function contributions(owner) {
  const all = (owner.contribution ?? []).filter((each) => each.amount !== 0 || (each.replaces && each.cause !== "default"));
  return all.length > 0 && el("ul.sum", all.map((each) =>
    el("li", el("span", each.text), el("code", each.replaces ? `= ${score(each.amount)}` : amount(each.amount)))));
}

function nodeVerdict(node) {
  let look = null;
  if (node.chosen) look = { tone: "good", icon: "check", text: "Chosen" };
  else if (node.state !== "ready") look = { tone: "warn", icon: "pause", text: node.state === "standby" ? "Drained" : sentence(words(node.state)) };
  else if (!node.candidate || node.score < 0) look = { tone: "idle", icon: "cross", text: "Excluded" };
  return el(node.chosen ? "div.candidate.chosen" : "div.candidate",
    el("div.line", el("span", el("b", node.name), " ", look && badge(look)), node.candidate && el("code", `score ${score(node.score)}`)),
    contributions(node),
    node.change && el("p.muted", `To be chosen: ${node.change.map((each) => each.text).join("; ")}.`));
}

function promotionVerdict(promotion) {
  return el(promotion.promoted ? "div.candidate.chosen" : "div.candidate",
    el("div.line", el("span", el("b", promotion.instance), promotion.node && ` on ${promotion.node}`, " ",
      promotion.promoted && badge({ tone: "accent", icon: "star", text: "Promoted" })),
    el("code", `promotion score ${score(promotion.value)}`)),
    contributions(promotion));
}

function shortened(key, items, noun, render) {
  const rest = items.slice(SHOWN);
  return [items.slice(0, SHOWN).map(render), rest.length > 0 && disclosure(key, count(rest.length, noun), () => el("div", rest.map(render)))];
}

function scores(resource, key) {
  const rank = (node) => (node.chosen ? 1e7 : node.score ?? -1e7);
  const nodes = (resource.node ?? []).toSorted((a, b) => rank(b) - rank(a));
  return shortened(`nodes/${key}`, nodes, "more node", nodeVerdict);
}

function place(resource) {
  const active = (resource.active_on ?? []).map((each) => each.node);
  return active.length ? `${resource.role} on ${active.join(", ")}` : resource.role;
}

/** The explanation of one resource, followed by those of its members. */
export function explanation(resource, key = resource.id) {
  const parts = resource.resource ?? [];
  const reason = choice(resource);
  return el("div.why",
    !parts.length && el("p.answer", el("b", `${place(resource)}. `), reason),
    (resource.planned ?? []).map((each) => el("p", el("b", each.blocked ? "Blocked: " : "Planned: "),
      `${each.verb} ${each.details}`, each.reason && ` (${each.reason})`)),
    !parts.length && scores(resource, key),
    resource.promotion && shortened(`promotion/${key}`, resource.promotion, "more instance", promotionVerdict),
    parts.map((part, index) => {
      const title = [el("b", part.id), " ", el("span.muted", place(part))];
      const body = () => explanation(part, `${key}/${part.id}`);
      return index < PARTS_OPEN ? [el("p", title), body()] : disclosure(`part/${key}/${part.id}`, title, body);
    }));
}
