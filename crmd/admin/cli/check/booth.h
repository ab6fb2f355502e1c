#pragma once

#include <map>
#include <string>
#include <string_view>

#include "lib/base/duration.h"

namespace systole::crmd::check_command {

/// By ticket: how long another site waits after the ticket has expired ("acquire-after").
using TicketWaits = std::map<std::string, base::Milliseconds, std::less<>>;

/// Reads the text of a booth.conf. A ticket whose time booth would reject is left out.
TicketWaits read_ticket_waits(std::string_view text);

}  // namespace systole::crmd::check_command
