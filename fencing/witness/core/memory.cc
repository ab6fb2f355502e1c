#include "fencing/witness/core/memory.h"

#include <array>

#include "lib/model/word_record.h"

namespace systole::witness {
namespace {

constexpr std::string_view kPromisesVersion = "systole-guard-promises-1";
constexpr auto kPromisesFields = std::to_array<model::WordField<Promises>>({
    {.name = "waiver", .text = &Promises::waiver},
    {.name = "deposed", .text = &Promises::deposed},
    {.name = "overrides", .flag = &Promises::overrides},
    {.name = "id", .text = &Promises::id},
    {.name = "revision", .number = &Promises::revision},
});

constexpr std::string_view kMemoryVersion = "memory-1";
constexpr auto kMemoryFields = std::to_array<model::WordField<BootMemory>>({
    {.name = "holds", .flag = &BootMemory::holds},
    {.name = "request", .text = &BootMemory::request},
    {.name = "granted", .flag = &BootMemory::is_granted},
    {.name = "past-settled", .flag = &BootMemory::is_past_settled},
    {.name = "owed", .text = &BootMemory::owed},
    {.name = "lease-end", .number = &BootMemory::lease_end},
    {.name = "running", .number = &BootMemory::running},
    {.name = "leaving", .flag = &BootMemory::is_leaving},
    {.name = "peer-unguarded", .flag = &BootMemory::is_peer_unguarded},
});

}  // namespace

std::string to_text(const Promises& promises) {
  return model::write_words<Promises>(kPromisesVersion, kPromisesFields, promises);
}

std::string to_text(const BootMemory& memory) {
  return model::write_words<BootMemory>(kMemoryVersion, kMemoryFields, memory);
}

std::optional<Promises> parse_promises(std::string_view text) {
  return model::read_words<Promises>(kPromisesVersion, kPromisesFields, text);
}

std::optional<BootMemory> parse_boot_memory(std::string_view text) {
  return model::read_words<BootMemory>(kMemoryVersion, kMemoryFields, text);
}

}  // namespace systole::witness
