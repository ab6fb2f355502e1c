// The buttons that change the cluster. Each opens the dialog of action_dialog.js.

import { openAction, setObstacle } from "./action_dialog.js";
import { byId, el, fill } from "./dom.js";
import { isLoggedIn, onLoginChange } from "./login.js";
import { withMembers } from "./model.js";

const COMMAND = /^systole (resume|start|restart|cleanup|maintenance)( \w[\w.:-]*)*$/;
const forSubject = el("section.actions");
let status = null;
let obstacle = "The cluster's state is unknown.";
let subject = null;

const button = (label, ...words) => el("button", { type: "button", "data-action": JSON.stringify(words), "data-key": label }, label);
const maintenance = (isOn, label, ...names) =>
  button(`${isOn ? "End" : "Begin"} ${label}`, "maintenance", isOn ? "off" : "on", ...names);

function outermost(resource) {
  const parent = status.resources.find((each) => each.id === resource.parent);
  return parent ? outermost(parent) : resource;
}

/** A move takes the whole group with it. Of a clone, only the promoted role can move. */
function moveButtons(name, resource) {
  const top = outermost(resource);
  if (top.instances && !top.instances.promoted) return [];
  const within = status.resources.filter((each) => each.kind === "primitive" && outermost(each) === top);
  const used = new Set(within.filter((each) => !top.instances || each.role === "promoted").flatMap((each) => each.nodes));
  const free = status.nodes.filter((node) => node.state === "online" && node.kind !== "bundle"
    && !node.standby && !node.maintenance && !node.shutting_down && !used.has(node.name));
  const verb = top.instances ? "Promote on" : "Move to";
  if (free.length <= 3) return free.map((node) => button(`${verb} ${node.name}`, "move", name, node.name));
  return el("select", { "aria-label": verb, "data-key": "move" }, el("option", { value: "" }, `${verb}…`),
    free.map((node) => el("option", { value: JSON.stringify(["move", name, node.name]) }, node.name)));
}

/** Ends the maintenance where it was begun: for the cluster, a node, a parent, or the resource itself. */
function endButton(resource) {
  if (status.cluster.maintenance) return maintenance(true, "cluster maintenance");
  const node = status.nodes.find((each) => each.maintenance && resource.nodes.includes(each.name));
  const parent = status.resources.find((each) => each.id === resource.parent);
  if (!node && parent?.maintenance) return endButton(parent);
  const name = node?.name ?? resource.configured_id;
  return maintenance(true, name === subject.name ? "maintenance" : `maintenance of ${name}`, name);
}

function resourceButtons(name) {
  const instances = status.resources.filter((each) => each.configured_id === name);
  if (!instances.length) return [];
  const parts = withMembers(status, name);
  const primitives = parts.filter((each) => each.agent);
  const runs = instances.some((each) => each.state !== "stopped");
  const isDisabled = (each) => each.stop_reason === "disabled";
  const paused = instances.find((each) => each.maintenance) ?? (primitives.every((each) => each.maintenance) && primitives[0]);
  return [primitives.some((each) => each.managed) && [runs && [moveButtons(name, instances[0]), button("Restart", "restart", name)],
    (parts.some(isDisabled) || instances.some((each) => each.state !== "running")) && button("Start", "start", name),
    !instances.some(isDisabled) && button("Stop", "stop", name)],
  button("Clean up", "cleanup", name), paused ? endButton(paused) : maintenance(false, "maintenance", name)];
}

function nodeButtons(name) {
  const node = status.nodes.find((each) => each.name === name);
  if (!node) return [];
  return [node.standby ? button("Resume", "resume", name) : !node.maintenance && !status.cluster.maintenance && button("Drain", "drain", name),
    status.cluster.maintenance && !node.maintenance ? endButton() : maintenance(node.maintenance, "maintenance", name)];
}

/** The button for a shell command, if the page may run that now. */
export const commandButton = (command) =>
  isLoggedIn() && !obstacle && COMMAND.test(command) && button(command, ...command.split(" ").slice(1));

function draw() {
  const offers = isLoggedIn() && !obstacle;
  setObstacle(isLoggedIn() ? obstacle : "Your login has ended.");
  forSubject.hidden = byId("cluster-actions").hidden = !isLoggedIn();
  const none = el("span.muted", obstacle, " No action is offered.");
  fill(byId("cluster-actions"), !offers ? none : [button("Undo the last change", "undo"), button("Clean up all failures", "cleanup"),
    maintenance(status.cluster.maintenance, "cluster maintenance")]);
  fill(forSubject, !offers ? none.cloneNode(true) : subject && (subject.kind === "node" ? nodeButtons : resourceButtons)(subject.name));
}

/** `reason` says why the page does not show the present state, if it does not. */
export function updateActions(latest, reason) {
  status = latest;
  obstacle = reason ?? (status.cluster.quorate ? null : "This node has no quorum.");
  draw();
}

/** The element with the buttons for {kind, name}. It stays up to date. */
export function actionsFor(wanted) {
  subject = wanted;
  draw();
  return forSubject;
}

onLoginChange(draw);
document.addEventListener("click", (event) => {
  const chosen = event.target.closest("[data-action]");
  if (chosen) openAction(JSON.parse(chosen.dataset.action));
});
forSubject.addEventListener("change", ({ target }) => {
  if (target.value) openAction(JSON.parse(target.value));
  target.value = "";
});
