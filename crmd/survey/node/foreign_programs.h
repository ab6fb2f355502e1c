#pragma once

#include <sys/types.h>

#include <set>
#include <vector>

#include "crmd/survey/core/foreign_programs.h"
#include "crmd/survey/node/survey.h"

/// Finds the programs that work for a service without being its members. It only reads /proc, and
/// never enters a mount.
namespace systole::observer {

std::vector<ForeignProcess> find_foreign_processes(Survey& survey, const Service& service);

/// Sets Inventory::servers of the serving node. The members have `own_sockets`.
void describe_servers(Survey& survey, const Service& service, const std::set<ino_t>& own_sockets,
                      Inventory& needs);

/// Adds to `found` those of the servers in `needs` for which something listens on this node.
void inspect_servers(Survey& survey, const Inventory& needs, Inventory& found);

}  // namespace systole::observer
