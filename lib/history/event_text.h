#pragma once

#include <string>
#include <string_view>

#include "lib/history/event.h"

/// Words for events. The results contain text from agents and the CIB: a renderer must escape them.
namespace systole::history {

/// The event's `kind` in the JSON, such as "node", "failure" or "near_miss".
std::string_view kind_name(const Event& event);

/// One sentence without a full stop: "start of web on node3 succeeded in 0.28 s".
std::string describe(const Event& event);

/// "Move web from node2 to node3 (node availability)"
std::string describe(const DecisionStep& step);

/// How an operation ended: "ok", "not running", "Timed Out".
std::string_view result_text(const Action& action);

/// 16 hexadecimal digits.
std::string id_text(EventId id);

/// "root", or "ann (as root)" after sudo.
std::string author_of(const ConfigurationChange& change);
/// "systole.4711", or "ann with systole.4711" after sudo.
std::string requester_of(const Fencing& fencing);

}  // namespace systole::history
