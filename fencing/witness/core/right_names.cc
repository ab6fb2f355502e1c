#include "fencing/witness/core/right_names.h"

#include <vector>

#include "lib/base/strings.h"

namespace systole::witness {
namespace {

constexpr std::string_view kCopyPrefix = "current:";
constexpr std::string_view kLeasePrefix = "lease:";

}  // namespace

std::string copy_right(std::string_view mirror) {
  return base::cat(kCopyPrefix, mirror);
}

std::string lease_right(std::string_view node) {
  return base::cat(kLeasePrefix, node);
}

std::string_view mirror_of_right(std::string_view right) {
  return right.starts_with(kCopyPrefix) ? right.substr(kCopyPrefix.size()) : "";
}

bool is_lease_right(std::string_view right) {
  return right.starts_with(kLeasePrefix);
}

std::string_view value_for(const RightMap& map, std::string_view right) {
  auto found = map.find(right);
  if (found == map.end() && !is_lease_right(right)) found = map.find(kAllRights);
  return found == map.end() ? std::string_view() : found->second;
}

std::string list_text(const RightMap& map) {
  std::vector<std::string> entries;
  entries.reserve(map.size());
  for (const auto& [right, value] : map) entries.push_back(base::cat(right, "=", value));
  return base::join(entries, ",");
}

std::string list_text(const RightSet& set) {
  return base::join(std::vector<std::string>(set.begin(), set.end()), ",");
}

RightMap parse_right_map(std::string_view text) {
  RightMap map;
  for (const std::string_view entry : base::split(text, ",")) {
    const std::vector<std::string_view> parts = base::split(entry, "=");
    if (parts.size() == 2) map.emplace(parts[0], parts[1]);
  }
  return map;
}

RightSet parse_right_set(std::string_view text) {
  RightSet set;
  for (const std::string_view right : base::split(text, ",")) set.emplace(right);
  return set;
}

}  // namespace systole::witness
