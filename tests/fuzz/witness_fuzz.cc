// What the guard reads: the witness's answers, the peer's messages, and its own files.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "fencing/witness/core/guard.h"
#include "fencing/witness/etcd.h"
#include "lib/base/strings.h"
#include "lib/witness/board.h"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace witness = systole::witness;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto settings = witness::parse_settings(text);
      settings && witness::parse_settings(to_text(*settings)).value_or({}) != *settings)
    __builtin_trap();
  if (const auto board = witness::parse_board(text);
      board && witness::parse_board(to_text(*board)) != board)
    __builtin_trap();
  witness::Guard guard("r", {}, witness::parse_promises(text).value_or(witness::Promises()), {});
  witness::Observation seen{.name = "a", .is_peer_member = true};
  for (const std::string_view line : systole::base::split(text, "\n")) {
    seen.now += witness::kGuardTick;
    if (const auto message = witness::parse_peer_message(line)) guard.step(seen, *message);
    if (guard.step(seen, witness::parse_etcd_answer(line)).lease_end >
        seen.now + systole::model::kWitnessLease)
      __builtin_trap();
  }
  return 0;
}
