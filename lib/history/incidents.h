#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "lib/history/event.h"
#include "lib/history/layout.h"
#include "lib/history/outages.h"

namespace systole::history {

/// What began an incident. With several causes, the first in this list counts.
enum class IncidentKind : std::uint8_t {
  kNodeLost,
  kResourceFailed,
  kQuorumLost,
  kFencing,    ///< without a failure before it, for example by an administrator
  kStorage,    ///< a configuration conflict or a failed disk
  kInterlock,  ///< it has refused an operation, or would have without interlock=warn
  kConfiguration,
  kNodeLeft,
  kNodeJoined,
  kOther,  ///< an attribute, a ticket, a cleanup, a time-based rule, or an unrecorded cause
};

/// Whether something went wrong, as opposed to a change that somebody asked for.
constexpr bool is_failure(IncidentKind kind) {
  return kind <= IncidentKind::kInterlock;
}

/// Events that are linked by their causes, if they include a problem or change a resource's state.
struct Incident {
  /// The failures of a loop that come after the last of `events`.
  struct LaterFailures {
    std::size_t count = 0;
    Time last{};
  };

  EventId id;  ///< of its first event
  Time time;   ///< of its first event
  Time end;    ///< of its last event
  IncidentKind kind = IncidentKind::kOther;
  /// "node2 lost -> fenced by node1 -> web moved to node3; web was down 2.5 s (detect ...)". It
  /// contains text from agents and the CIB: a renderer must escape it.
  std::string summary{};
  std::vector<Event> events{};    ///< ascending
  std::vector<Outage> outages{};  ///< that began in it
  /// Before the loss of a node: its links that were down, and the near misses of the last day.
  std::vector<Event> warnings{};
  Position position{};  ///< where its first event is stored; set by run_query()
  std::map<std::string, LaterFailures> later_failures{};  ///< by resource; set by run_query()
};

/// Groups `events`, which are ascending. `outages` are those that OutageTracker found in them, and
/// may end after the last of them. The result is ascending.
std::vector<Incident> group_incidents(std::vector<Event> events, const std::vector<Outage>& outages,
                                      const Layout& layout = {});

/// Whether `event` is the loss of a node that the cluster had already decided to fence.
bool follows_fencing(const Incident& incident, const Event& event);

/// The longest outage of an incident; unplanned ones come first. One that has not ended counts as
/// the longest if it is unplanned, and as the shortest otherwise. Null without outages.
const Outage* longest_outage(const Incident& incident);

}  // namespace systole::history
