#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "lib/history/event_table.h"
#include "lib/history/state_table.h"

/// What recorders send each other, in a Corosync process group of their own. A message that a
/// recorder cannot decode is ignored, so a later release may add kinds and fields.
namespace systole::recorder::peer {

inline constexpr const char* kGroup = "systole-recorder";
inline constexpr std::uint64_t kVersion = 1;

/// Names one run of a recorder; random, and never 0.
using Id = std::uint64_t;

struct HourDigest {
  history::Hour hour = 0;
  std::uint64_t digest = 0;
};

/// What the sender has.
struct Inventory {
  bool wants_answer = false;
  std::vector<HourDigest> hours{};
  std::vector<history::Stream> streams{};
  std::vector<history::Holding> holdings{};
};

/// Asks for the records in a range, except those with one of the fingerprints.
struct WantEvents {
  history::Position begin;
  history::Position end;
  std::vector<std::uint64_t> fingerprints{};
};

/// The answer to WantEvents, or new records for all.
struct Events {
  std::vector<history::Record> records{};
  history::Position reached{};  ///< the answer covers the range up to here, exclusively
};

struct WantStates {
  history::Holding wanted;
  std::uint64_t after = 0;  ///< the sequence number of the last row that was received
};

struct States {
  std::vector<history::StateRow> rows{};
  bool more = false;
};

using Message = std::variant<Inventory, WantEvents, Events, WantStates, States>;

struct Envelope {
  std::uint64_t version = kVersion;
  Id from = 0;
  Id to = 0;                  ///< 0: all
  std::uint64_t request = 0;  ///< an answer repeats the number of its request
  std::string message{};      ///< encoded and compressed, so that only the addressee unpacks it
};

void fields(auto& archive, HourDigest& value) {
  archive(value.hour, value.digest);
}
void fields(auto& archive, Inventory& value) {
  archive(value.wants_answer, value.hours, value.streams, value.holdings);
}
void fields(auto& archive, WantEvents& value) {
  archive(value.begin, value.end, value.fingerprints);
}
void fields(auto& archive, Events& value) {
  archive(value.records, value.reached);
}
void fields(auto& archive, WantStates& value) {
  archive(value.wanted, value.after);
}
void fields(auto& archive, States& value) {
  archive(value.rows, value.more);
}
void fields(auto& archive, Envelope& value) {
  archive(value.version, value.from, value.to, value.request, value.message);
}

}  // namespace systole::recorder::peer
