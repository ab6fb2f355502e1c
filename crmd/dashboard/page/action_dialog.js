// Shows the plan of an action, asks, and follows the cluster until it has settled.

import { byId, disclosure, el, fill, icon } from "./dom.js";
import { count, duration, sentence } from "./format.js";
import { postAsUser } from "./login.js";
import { released } from "./press.js";

const RESULTS = {
  settled: ["good", "Done. The cluster has settled as predicted."],
  committed: ["good", "The change is committed."],
  unchanged: ["idle", "Nothing was left to change."],
  differs: ["warn", "The change is committed, but the cluster did not do what was predicted."],
  timeout: ["warn", "The change is committed, but the cluster has not settled yet."],
};
const SIGNS = { added: "+", removed: "−", changed: "~" };
const ICONS = { good: "check", idle: "check", warn: "warning", bad: "cross" };
const dialog = byId("action");
const [confirm, force] = [byId("action-confirm"), byId("action-force")];
/** {action, arguments, plan, steps, outcome: [tone, text], isBusy} */
let current = null;
let obstacle = null;

const notice = (tone, text) => el(`div.notice.${tone}`, { role: "alert" }, icon(ICONS[tone]), el("p", text));
const show = () => dialog.open || dialog.showModal();
const reasonOf = (error) => error.message.replace(/^systole \w+: /, "");
const list = (title, items) => items.length > 0 && el("section", el("h3", title), el("ul.items", items.map((item) => el("li", item))));
const downtimeText = ({ milliseconds, lower_bound: isLeast }) => `${isLeast ? "at least" : "about"} ${duration(milliseconds / 1000)}`;

function downtimeSummary(plan) {
  const interruptions = plan.actions.filter((each) => each.interrupts && !each.blocked);
  if (!interruptions.length) return !plan.objections.length && notice("good", "No service is interrupted.");
  const known = interruptions.map((each) => each.downtime).filter(Boolean);
  const longest = { milliseconds: Math.max(...known.map((each) => each.milliseconds)),
    lower_bound: known.length < interruptions.length || known.some((each) => each.lower_bound) };
  const estimate = known.length ? ` Expected downtime: ${downtimeText(longest)}.` : "";
  return notice("warn", `${count(new Set(interruptions.map((each) => each.resource)).size, "resource")} will be interrupted.${estimate}`);
}

function changeLines(change) {
  return el("li", el("div", el("code", `${SIGNS[change.kind]} ${change.type} ${change.id ?? ""}`),
    change.settings.map((each) => el("p.detail", `${each.name}: ${[each.before, each.after ?? "removed"].filter(Boolean).join(" → ")}`))));
}

function planParts(plan) {
  if (!plan.changed) return [notice("idle", "There is nothing to change."), list("Notes", plan.warnings)];
  const step = (each) => el("span", sentence(each.message), each.downtime && el("span.muted", ` (down for ${downtimeText(each.downtime)})`));
  // The objections and the refusal are among the warnings, too.
  const isShown = (text) => [...plan.objections, plan.refusal].some((clause) => clause && text.includes(clause));
  return [plan.refusal && notice("bad", `${sentence(plan.refusal)}.`),
    plan.objections.map((clause) => notice("bad", `Objection: ${clause}.`)),
    downtimeSummary(plan),
    list("Notes", plan.warnings.filter((text) => !isShown(text))),
    list("Interruptions", plan.actions.filter((each) => each.interrupts && !each.blocked).map(step)),
    list("Other actions", plan.actions.filter((each) => !each.interrupts && !each.blocked).map(step)),
    list("Blocked actions", plan.actions.filter((each) => each.blocked).map(step)),
    list("Down afterwards", plan.down.map((each) => `${each.resource}: ${each.reason}`)),
    current.action === "cleanup" ? list("Failures to forget", plan.changes.map((each) => each.id))
      : disclosure("changes", count(plan.changes.length, "configuration change"), () => el("ul.items", plan.changes.map(changeLines)))];
}

function draw() {
  if (!current) return;
  const { plan, steps, outcome, isBusy } = current;
  const asks = Boolean(plan?.changed && !plan.refusal && !steps);
  fill(byId("action-body"),
    outcome && notice(...outcome), asks && obstacle && notice("bad", obstacle),
    steps ? list("Progress", steps) : plan && planParts(plan),
    isBusy && el("p.empty", { role: "status" }, steps ? "Working… You can close this window; the action goes on, and no other can begin before its end." : "Planning…"));
  confirm.hidden = !asks;
  force.parentElement.hidden = !asks || !plan.objections.length;
  confirm.disabled = Boolean(obstacle) || (!force.parentElement.hidden && !force.checked);
  byId("action-close").textContent = asks ? "Cancel" : "Close";
}

/** `outcome` says why the action is planned again. */
async function requestPlan(state, outcome) {
  Object.assign(state, { plan: null, steps: null, outcome, isBusy: true });
  force.checked = false;
  draw();
  try {
    state.plan = await (await postAsUser("actions/plan", { action: state.action, arguments: state.arguments })).json();
  } catch (error) {
    state.outcome = ["bad", reasonOf(error)];
  }
  state.isBusy = false;
  draw();
}

async function* eventsOf(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = "", piece = await reader.read(); !piece.done; piece = await reader.read()) {
    const lines = (rest + piece.value).split("\n");
    rest = lines.pop();
    yield* lines.map((line) => JSON.parse(line));
  }
}

async function apply(state) {
  Object.assign(state, { steps: [], outcome: null, isBusy: true });
  draw();
  try {
    const request = { action: state.action, arguments: state.arguments, plan: state.plan.id, force: force.checked };
    for await (const event of eventsOf(await postAsUser("actions/apply", request))) {
      await released();
      if (event.event === "progress") state.steps.push(event.text.trim());
      if (event.event === "error") state.outcome = ["bad", event.error];
      if (event.event === "result") state.outcome = RESULTS[event.result.result] ?? ["warn", event.message];
      draw();
    }
  } catch (error) {
    const reason = error.message.includes("the plan is now") ? "Nothing was done, because the cluster has changed. This is the new plan." : null;
    if (error.status === 409) {
      show();
      return requestPlan(state, ["warn", reason ?? sentence(reasonOf(error))]);
    }
    if (error.status) state.outcome = ["bad", `Nothing was changed: ${error.message}`];
  }
  state.outcome ??= ["warn", "The connection is lost. The action may go on; see the overview and the changes."];
  state.isBusy = false;
  // Nobody may miss a failure because they have closed the dialog.
  if (state.outcome[0] !== "good") show();
  return draw();
}

/** Takes the words of the command, such as ["move", "web", "node2"]. While an action runs, it shows that one again. */
export function openAction([action, ...words]) {
  show();
  if (current?.steps && current.isBusy) return;
  current = { action, arguments: words };
  fill(byId("action-title"), el("code", ["systole", action, ...words].join(" ")));
  requestPlan(current);
}

/** A plan that is on the screen cannot be confirmed while there is a reason against it. */
export function setObstacle(reason) {
  obstacle = reason;
  draw();
}

confirm.addEventListener("click", () => apply(current));
force.addEventListener("change", draw);
byId("action-close").addEventListener("click", () => dialog.close());
