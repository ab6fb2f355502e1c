// What the guard reads: the witness's answers, the peer's messages, and its own files.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "fencing/witness/core/guard.h"
#include "fencing/witness/etcd.h"
#include "lib/base/strings.h"
#include "lib/witness/board.h"
#include "tests/fuzz/fuzz_target.h"

std::vector<std::string> systole::fuzz::seeds() {
  const std::string answer =
      R"({"header":{"revision":"3"},"succeeded":true,"responses":[{"response_range":)"
      R"({"kvs":[{"value":"MQ==","mod_revision":"3"}]}}]})";
  return {"systole-witness-settings-1 id=r urls=http://192.0.2.30:2379",
          to_text(witness::Board()),
          to_text(witness::Promises()),
          "memory-2 rights=holder=promised,current:db=forced requests=holder=1 forced-at=1",
          "systole-witness-3 rights=holder=a terms=a=2000,b=2000 relying=a boots=a=1 clones=a=2",
          to_text(witness::PeerMessage()),
          to_text(model::WitnessReport()),
          R"({"version":"3.4.16","members":[{"isLearner":true},{}]})",
          answer};
}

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
  systole::model::parse_witness_report(text);
  static_cast<void>(witness::judge_etcd_durability(text, text));
  const std::optional<witness::Record> record = witness::parse_record(text);
  if (record && witness::parse_record(to_text(*record)) != record) __builtin_trap();
  witness::BootMemory memory = witness::parse_boot_memory(text).value_or(witness::BootMemory());
  memory.lease_end.reset();
  memory.running.reset();
  witness::Guard guard("r", {}, witness::parse_promises(text).value_or(witness::Promises()),
                       memory);
  witness::Observation seen{.name = "a", .is_peer_member = true};
  for (const std::string_view line : systole::base::split(text, "\n")) {
    seen.now += witness::kLongestGuardTick;
    if (const auto message = witness::parse_peer_message(line)) guard.step(seen, *message);
    if (guard.step(seen, witness::parse_etcd_answer(line)).lease_end >
        seen.now + systole::model::kFixedTerm)
      __builtin_trap();
  }
  return 0;
}
