#pragma once

#include <string_view>
#include <vector>

#include "crmd/tools/crm_ticket/tickets.h"
#include "lib/cli/element.h"
#include "lib/xml/element.h"

/// The results of crm_ticket as XML or JSON. Each function adds <tickets> to `root`.
namespace systole::crmd::crm_ticket {

/// The status of each ticket, followed by its other attributes.
void add_ticket_list(const std::vector<Ticket>& tickets, cli::Element& root);

/// The attributes as the CIB has them. `states` are elements <ticket_state>, or their parent.
void add_ticket_states(const std::vector<xml::Element>& states, cli::Element& root);

/// The elements <rsc_ticket> by ticket, and then the resources that they name.
void add_ticket_constraints(const std::vector<xml::Element>& constraints, cli::Element& root);

void add_ticket_attribute(std::string_view ticket, std::string_view name, std::string_view value,
                          cli::Element& root);

}  // namespace systole::crmd::crm_ticket
