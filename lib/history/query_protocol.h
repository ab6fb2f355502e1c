#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "lib/history/codec.h"
#include "lib/history/record.h"

/// What a client may ask the recorder. Each request gets one reply, except Subscribe and Check.
namespace systole::history::ask {

struct Events {
  Position begin;
  Position end;
  Subset subset = Subset::kAll;
  bool newest = false;
};
struct Periods {};
struct State {
  Time time;
};
/// From now on, the recorder sends an empty message whenever it has added events.
struct Subscribe {};
/// The client found the database damaged. Only root and hacluster may send this.
struct Check {};

using Request = std::variant<Events, Periods, State, Subscribe, Check>;

struct Reply {
  std::int64_t error = 0;  ///< base::legacy_number() of the code, or 0
  std::string text{};      ///< the error's message, or the CIB
  Coverage periods{};
  /// A page of the events, in the direction of the request. It may be empty although more follow.
  std::vector<Record> records{};
  bool more = false;
  Position last{};  ///< that the recorder looked at
};

void fields(auto& archive, Events& value) {
  archive(value.begin, value.end, value.subset, value.newest);
}
void fields(auto& /*archive*/, Periods& /*value*/) {}
void fields(auto& archive, State& value) {
  archive(value.time);
}
void fields(auto& /*archive*/, Subscribe& /*value*/) {}
void fields(auto& /*archive*/, Check& /*value*/) {}
void fields(auto& archive, Reply& value) {
  archive(value.error, value.text, value.periods, value.records, value.more, value.last);
}

}  // namespace systole::history::ask
