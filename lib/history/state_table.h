#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "lib/history/codec.h"
#include "lib/history/database.h"
#include "lib/xml/document.h"

/// The stored states of the CIB, and the periods that were recorded. Call these functions inside
/// Database::transaction(), which reports errors.
///
/// A stream is what one controller has fed its recorder without interruption (feed.h). Its states
/// are a CIB, lists of patches, and from time to time another CIB, which bounds the work of
/// restoring a state.
namespace systole::history {

using StreamId = std::uint64_t;

struct Stream {
  StreamId id = 0;
  std::string node;
  Period period;
};

/// A period of a stream for which a database has the states.
struct Holding {
  StreamId stream = 0;
  Period period;
};

struct TimedPatch {
  Time time;
  std::string patchset;
};

struct StateRow {
  StreamId stream = 0;
  std::uint64_t sequence = 0;  ///< of the last feed item in it
  bool is_cib = false;
  Time time;         ///< of the CIB, or of the first patch
  std::string body;  ///< compressed: the CIB's text, or an encoded list of TimedPatch
};

void fields(auto& archive, Stream& value) {
  archive(value.id, value.node, value.period);
}
void fields(auto& archive, Holding& value) {
  archive(value.stream, value.period);
}
void fields(auto& archive, TimedPatch& value) {
  archive(value.time, value.patchset);
}
void fields(auto& archive, StateRow& value) {
  archive(value.stream, value.sequence, value.is_cib, value.time, value.body);
}

/// The times before which data was deleted to keep the size limit.
struct Floors {
  Time events;
  Time states;
};
Floors read_floors(Database& database);

/// All known streams. With `now`, this node's live stream lasts until then.
std::vector<Stream> read_streams(Database& database, std::optional<Time> now);
/// Adds another node's stream, or extends it.
void merge_stream(Database& database, const Stream& stream);

/// This node's own streams first, then the copies.
std::vector<Holding> read_holdings(Database& database, std::optional<Time> now);
void add_copy(Database& database, const Holding& copy);

void store_state(Database& database, const StateRow& row);

/// Calls `take` for the rows that restore every state of `wanted`, in order, until it returns
/// false. Rows up to the sequence number `after` are left out.
void scan_states(Database& database, const Holding& wanted, std::uint64_t after,
                 const std::function<bool(const StateRow&)>& take);

/// The CIB of `stream` at `time`; nothing if the database has no CIB of it from before.
std::optional<xml::Document> restore_state(Database& database, StreamId stream, Time time);

/// Applies a stored patch. It does not look at versions, which go down when partitions merge.
base::Result<void> apply_stored_patch(xml::Document& cib, xml::Element patchset);

}  // namespace systole::history
