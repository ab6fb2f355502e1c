#include "fencing/witness/core/memory.h"

#include <algorithm>
#include <array>

#include "lib/model/word_record.h"

namespace systole::witness {
namespace {

struct PromiseWords : Promises {
  std::string waiver{};  ///< version 1: the token for kAllRights
  std::string list{};
};

constexpr std::string_view kOldPromisesVersion = "systole-guard-promises-1";
constexpr std::string_view kPromisesVersion = "systole-guard-promises-2";
constexpr auto kPromisesFields = std::to_array<model::WordField<PromiseWords>>({
    {.name = "waiver", .text = &PromiseWords::waiver},
    {.name = "promised", .text = &PromiseWords::list},
    {.name = "deposed", .text = &PromiseWords::deposed},
    {.name = "id", .text = &PromiseWords::id},
    {.name = "revision", .number = &PromiseWords::revision},
});

struct MemoryWords : BootMemory {
  std::string rights{};
  std::string requests{};
  std::optional<std::int64_t> forced_at{};
  std::string boot_id{};
  std::string standing{};
  bool has_met_peer = false;
};

constexpr std::string_view kMemoryVersion = "memory-2";
constexpr auto kMemoryFields = std::to_array<model::WordField<MemoryWords>>({
    {.name = "rights", .text = &MemoryWords::rights},
    {.name = "requests", .text = &MemoryWords::requests},
    {.name = "forced-at", .number = &MemoryWords::forced_at},
    {.name = "lease-end", .number = &MemoryWords::lease_end},
    {.name = "running", .number = &MemoryWords::running},
    {.name = "leaving", .flag = &MemoryWords::is_leaving},
    {.name = "peer-unguarded", .flag = &MemoryWords::is_peer_unguarded},
    {.name = "peer-lease-end", .number = &MemoryWords::peer_lease_end},
    {.name = "boot", .text = &MemoryWords::boot_id},
    {.name = "standing", .text = &MemoryWords::standing},
    {.name = "met-peer", .flag = &MemoryWords::has_met_peer},
});

// In the order of the enumerators.
constexpr auto kTenureNames = std::to_array<std::string_view>(
    {"unsettled", "idle", "asking", "promised", "forced", "recorded"});
constexpr auto kStandingNames =
    std::to_array<std::string_view>({"new", "recorded", "yielding", "clone"});

/// Leaves out what contradicts the rest, so that a damaged note cannot break an invariant.
Tenures tenures_in(const MemoryWords& words) {
  Tenures tenures{.forced_at = words.forced_at};
  const RightMap requests = parse_right_map(words.requests);
  for (const auto& [right, name] : parse_right_map(words.rights)) {
    const auto* found = std::ranges::find(kTenureNames, name);
    if (found == kTenureNames.end() || found == kTenureNames.begin() || right == kAllRights)
      continue;
    const auto tenure = static_cast<Tenure>(found - kTenureNames.begin());
    if (tenure == Tenure::kForced && !words.forced_at) continue;
    tenures.of.emplace(right, tenure);
    const auto request = requests.find(right);
    if (request != requests.end() && (tenure == Tenure::kAsking || tenure == Tenure::kPromised))
      tenures.requests.insert(*request);
  }
  return tenures;
}

}  // namespace

std::string to_text(const Promises& promises) {
  return model::write_words<PromiseWords>(kPromisesVersion, kPromisesFields,
                                          {promises, "", list_text(promises.promised)});
}

std::string to_text(const BootMemory& memory) {
  RightMap rights;
  for (const auto& [right, tenure] : memory.tenures.of)
    rights.emplace(right, kTenureNames.at(static_cast<std::size_t>(tenure)));
  return model::write_words<MemoryWords>(
      kMemoryVersion, kMemoryFields,
      {memory, list_text(rights), list_text(memory.tenures.requests), memory.tenures.forced_at,
       memory.boot.id,
       std::string(kStandingNames.at(static_cast<std::size_t>(memory.boot.standing))),
       memory.boot.has_met_peer});
}

std::optional<Promises> parse_promises(std::string_view text) {
  auto words = model::read_words<PromiseWords>(kPromisesVersion, kPromisesFields, text);
  if (!words) words = model::read_words<PromiseWords>(kOldPromisesVersion, kPromisesFields, text);
  if (!words) return std::nullopt;
  words->promised = parse_right_map(words->list);
  if (!words->waiver.empty()) words->promised.emplace(kAllRights, words->waiver);
  return static_cast<const Promises&>(*words);
}

std::optional<BootMemory> parse_boot_memory(std::string_view text) {
  auto words = model::read_words<MemoryWords>(kMemoryVersion, kMemoryFields, text);
  if (!words) return std::nullopt;
  words->tenures = tenures_in(*words);
  words->boot = {.id = words->boot_id, .has_met_peer = words->has_met_peer};
  if (const auto* found = std::ranges::find(kStandingNames, words->standing);
      found != kStandingNames.end())
    words->boot.standing = static_cast<Boot::Standing>(found - kStandingNames.begin());
  return static_cast<const BootMemory&>(*words);
}

}  // namespace systole::witness
