#pragma once

#include <cstdint>
#include <string>

#include "lib/base/result.h"
#include "lib/history/event.h"
#include "lib/history/source.h"

namespace systole::history {

/// An event as it is stored and sent. The body is opaque, so that a node keeps and passes on the
/// events of later releases too.
struct Record {
  Position position;
  Subset subset = Subset::kAll;  ///< the smallest one that contains the event
  /// The DC made this record. Its view of an event replaces that of other nodes.
  bool from_dc = false;
  std::string body;

  bool operator==(const Record&) const = default;
};

void fields(auto& archive, Record& value) {
  archive(value.position, value.subset, value.from_dc, value.body);
}

Record to_record(const Event& event, bool from_dc);

/// kProtocol for a body that is malformed, or of a kind that a later release has added.
base::Result<Event> to_event(const Position& position, std::string_view body);

/// Whether `candidate` replaces `stored`, another record of the same event. This is a total order,
/// so all nodes keep the same record whatever the order in which they get them.
bool replaces(const Record& candidate, const Record& stored);

/// Differs between records that differ.
std::uint64_t fingerprint(const Record& record);

}  // namespace systole::history
