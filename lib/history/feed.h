#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "lib/history/codec.h"
#include "lib/history/record.h"

/// The messages between the controller and the recorder of one node.
///
/// The controller sends a stream of items: a CIB, then its patches and the events, in order. It
/// keeps each item until the recorder has acknowledged it, and sends those again on a new
/// connection. A stream ends when the controller has to drop items; the next begins with a new CIB.
namespace systole::history::feed {

struct Begin {
  std::string node;
  std::string cib;
};

struct Patch {
  std::string patchset;
};

struct NewEvent {
  Record record;
  std::string patchset;  ///< of a configuration change; the Patch item follows
};

struct End {};

/// The first new item on a connection. It tells a restarted recorder that the stream goes on.
struct Resume {};

struct Item {
  std::uint64_t stream = 0;    ///< random; 0 for an event between two streams
  std::uint64_t sequence = 0;  ///< grows by one with each item of a controller process
  Time time;
  std::variant<Begin, Patch, NewEvent, End, Resume> content;
};

/// From the recorder.
struct Receipt {
  std::uint64_t sequence = 0;  ///< this item and all before it are stored
  /// The recorder lacks an earlier part of this stream and asks for a new one. 0: it does not.
  std::uint64_t broken_stream = 0;
};

void fields(auto& archive, Begin& value) {
  archive(value.node, value.cib);
}
void fields(auto& archive, Patch& value) {
  archive(value.patchset);
}
void fields(auto& archive, NewEvent& value) {
  archive(value.record, value.patchset);
}
void fields(auto& /*archive*/, End& /*value*/) {}
void fields(auto& /*archive*/, Resume& /*value*/) {}
void fields(auto& archive, Item& value) {
  archive(value.stream, value.sequence, value.time, value.content);
}
void fields(auto& archive, Receipt& value) {
  archive(value.sequence, value.broken_stream);
}

}  // namespace systole::history::feed
