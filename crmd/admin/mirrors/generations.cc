#include "crmd/admin/mirrors/generations.h"

#include <array>
#include <charconv>
#include <cstdint>
#include <optional>
#include <vector>

#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

/// The present generation, that of the bitmap, and two earlier ones. Zero stands for none.
using Generations = std::array<std::uint64_t, 4>;
constexpr std::size_t kBitmapGeneration = 1;
constexpr std::uint64_t kNewDiskGeneration = 4;

std::optional<Generations> parse_generations(std::string_view text) {
  const std::vector<std::string_view> fields = base::split(base::trim(text), ":");
  Generations ids{};
  if (fields.size() < ids.size()) return std::nullopt;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const char* end = fields[i].data() + fields[i].size();
    if (std::from_chars(fields[i].data(), end, ids.at(i), 16).ptr != end) return std::nullopt;
    // The lowest bit is the role.
    ids.at(i) &= ~std::uint64_t{1};
  }
  return ids;
}

}  // namespace

/// This follows drbd_uuid_compare() in the kernel.
bool are_unrelated(std::string_view one, std::string_view other) {
  const std::optional<Generations> own = parse_generations(one);
  const std::optional<Generations> peer = parse_generations(other);
  if (!own || !peer || own->front() <= kNewDiskGeneration || peer->front() <= kNewDiskGeneration)
    return false;
  for (std::size_t i = 0; i < own->size(); ++i) {
    for (std::size_t k = 0; k < peer->size(); ++k) {
      const bool is_compared =
          i == 0 || k == 0 || (i == kBitmapGeneration) == (k == kBitmapGeneration);
      if (is_compared && own->at(i) != 0 && own->at(i) == peer->at(k)) return false;
    }
  }
  return true;
}

}  // namespace systole::crmd::mirrors
