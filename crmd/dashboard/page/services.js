// The table of services, with one row for each.

import { badge, byId, disclosure, el, fill, opener, table } from "./dom.js";
import { count, matches, words } from "./format.js";
import { buildGrid, serviceLook, textsOf } from "./model.js";
import { PHONE } from "./overview.js";

const SHOWN = 10;
const SHOWN_ON_PHONE = 3;
const LIMIT = 200;
const MOST_NODES = 3;
const SEVERITY = ["down", "degraded", "healthy"];

function rowOf(service, status) {
  const link = opener("resource", service.name);
  link.dataset.key = `service/${service.name}`; // The focus must not jump to the same name in the grid.
  return [el("b", link),
    badge(serviceLook(service, status.resources.find((each) => each.id === service.name))),
    service.nodes.length > MOST_NODES ? count(service.nodes.length, "node") : service.nodes.join(", "),
    service.addresses.join(", "),
    service.mirror_summary,
    service.standby && [PHONE.matches && "standby ", words(service.standby), service.standby_reason && el("p.detail", service.standby_reason)],
    service.notes && el("span", { title: service.problems.map((index) => status.problems[index].message).join("\n") }, service.notes)];
}

export function showServices(status, query) {
  const shown = PHONE.matches ? SHOWN_ON_PHONE : SHOWN;
  const texts = new Map(query ? buildGrid(status).tree.map((row) => [row.id, textsOf(row)]) : []);
  const services = status.services.filter((each) => matches(query, [each.name, ...each.companions].map((id) => texts.get(id)), each.nodes, each.notes));
  if (services.length > shown) services.sort((a, b) => SEVERITY.indexOf(a.health) - SEVERITY.indexOf(b.health));
  const list = (part) => table(["Service", "State", "Node", "Address", "Mirror", "Standby", "Notes"],
    part.map((each) => rowOf(each, status)));
  byId("services").hidden = !services.length;
  fill(byId("services"), el("header", el("h2", "Services"), el("span.tag", services.length)), list(services.slice(0, shown)),
    services.length > shown && disclosure("services", `${services.length - shown} more`, () => el("div",
      list(services.slice(shown, LIMIT)),
      services.length > LIMIT && el("p.empty", `${services.length - LIMIT} more are not listed; search for them.`))));
}
