#include "crmd/tools/crm_ticket/ticket_xml.h"

#include <map>
#include <set>

#include "lib/cli/local_time.h"

namespace systole::crmd::crm_ticket {
namespace {

cli::Element output_copy_of(xml::Element element, std::string_view name) {
  cli::Element copy(name);
  for (const xml::Attribute attribute : element.attributes()) {
    copy.set(attribute.name, attribute.value);
  }
  for (const xml::Element child : element.children()) copy.add(output_copy_of(child, child.name()));
  return copy;
}

void collect_resources(xml::Element constraint, std::set<std::string_view>& resources) {
  if (const auto resource = constraint.attribute("rsc")) resources.insert(*resource);
  for (const xml::Element set : constraint.children("resource_set")) {
    for (const xml::Element member : set.children("resource_ref")) resources.insert(member.id());
  }
}

}  // namespace

void add_ticket_list(const std::vector<Ticket>& tickets, cli::Element& root) {
  cli::Element& list = root.add("tickets");
  for (const Ticket& ticket : tickets) {
    cli::Element& element = list.add("ticket", {{"id", ticket.id}});
    for (const auto& [name, value] : ticket.attributes) element.set(name, value);
    // These come last, so that a user's attribute of the same name cannot replace them.
    element.set("status", ticket.granted ? "granted" : "revoked").set("standby", ticket.standby);
    if (ticket.last_granted && *ticket.last_granted >= 0) {
      element.set("last-granted", cli::local_time_text(*ticket.last_granted));
    }
  }
}

void add_ticket_states(const std::vector<xml::Element>& states, cli::Element& root) {
  cli::Element& list = root.add("tickets");
  for (const xml::Element state : states) {
    if (state.is("ticket_state")) list.add(output_copy_of(state, "ticket"));
    for (const xml::Element child : state.children("ticket_state")) {
      list.add(output_copy_of(child, "ticket"));
    }
  }
}

void add_ticket_constraints(const std::vector<xml::Element>& constraints, cli::Element& root) {
  std::map<std::string_view, std::vector<xml::Element>> by_ticket;
  std::set<std::string_view> resources;
  for (const xml::Element constraint : constraints) {
    by_ticket[constraint.attribute_or("ticket", "")].push_back(constraint);
    collect_resources(constraint, resources);
  }
  cli::Element& tickets = root.add("tickets");
  for (const auto& [ticket, own] : by_ticket) {
    cli::Element& list = tickets.add("ticket").set("id", ticket).add("constraints");
    for (const xml::Element constraint : own) list.add(output_copy_of(constraint, "rsc_ticket"));
  }
  cli::Element& list = root.add("resources");
  for (const std::string_view resource : resources) list.add("resource").set("id", resource);
}

void add_ticket_attribute(std::string_view ticket, std::string_view name, std::string_view value,
                          cli::Element& root) {
  cli::Element& element = root.add("tickets").add("ticket").set("id", ticket);
  element.add("attribute").set("name", name).set("value", value);
}

}  // namespace systole::crmd::crm_ticket
