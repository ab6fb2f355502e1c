// The table of services, with one row for each.

import { badge, byId, disclosure, el, fill, opener, table } from "./dom.js";
import { count, matches, sentence } from "./format.js";
import { resourceLook } from "./model.js";
import { PHONE } from "./overview.js";

const SHOWN = 10;
const SHOWN_ON_PHONE = 3;
const LIMIT = 200;
const MOST_NODES = 3;
const SEVERITY = ["down", "degraded", "healthy"];

function stateOf(service, resource) {
  const look = resourceLook([resource]);
  return badge(look.tone === "good" && service.health !== "healthy" ? { ...look, tone: "warn", icon: "warning" } : look);
}

function rowOf(service, status) {
  const messages = service.problems.map((index) => status.problems[index].message);
  const link = opener("resource", service.name);
  link.dataset.key = `service/${service.name}`; // The focus must not jump to the same name in the grid.
  return [el("b", link),
    stateOf(service, status.resources.find((each) => each.id === service.name)),
    service.nodes.length > MOST_NODES ? count(service.nodes.length, "node") : service.nodes.join(", "),
    service.addresses.join(", "),
    service.mirror_summary,
    service.standby && `${PHONE.matches ? "standby " : ""}${service.standby.replace("_", " ")}`,
    messages.length > 0 && el("span", { title: messages.join("\n") }, sentence(service.notes))];
}

export function showServices(status, query) {
  const shown = PHONE.matches ? SHOWN_ON_PHONE : SHOWN;
  const services = (status.services ?? []).filter((each) => matches(query, each.name, each.nodes, each.addresses, each.notes));
  if (services.length > shown) services.sort((a, b) => SEVERITY.indexOf(a.health) - SEVERITY.indexOf(b.health));
  const list = (part) => table(["Service", "State", "Node", "Address", "Mirror", "Standby", "Problems"],
    part.map((each) => rowOf(each, status)));
  byId("services").hidden = !services.length;
  fill(byId("services"), el("header", el("h2", "Services"), el("span.tag", services.length)), list(services.slice(0, shown)),
    services.length > shown && disclosure("services", `${services.length - shown} more`, () => el("div",
      list(services.slice(shown, LIMIT)),
      services.length > LIMIT && el("p.empty", `${services.length - LIMIT} more are not listed; search for them.`))));
}
