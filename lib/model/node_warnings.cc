#include "lib/model/node_warnings.h"

#include <limits>
#include <utility>

#include "lib/base/strings.h"

namespace systole::model {
namespace {

/// The entries of a value that have at least `count` fields.
std::vector<std::vector<std::string_view>> warning_entries(std::string_view value,
                                                           std::size_t count) {
  std::vector<std::vector<std::string_view>> entries;
  for (const std::string_view entry : base::split(value, " ")) {
    std::vector<std::string_view> fields = base::split(entry, ",");
    if (fields.size() >= count) entries.push_back(std::move(fields));
  }
  return entries;
}

}  // namespace

std::string links_value(const std::vector<DownLink>& links) {
  std::string value;
  for (const DownLink& down : links) {
    value += base::cat(value.empty() ? "" : " ", down.peer, ",", down.link, ",", down.since);
  }
  return value;
}

std::string disk_value(const std::optional<LowDisk>& disk) {
  return disk ? base::cat(disk->path, ",", disk->below_mib) : std::string();
}

std::string clocks_value(const std::vector<ClockOffset>& offsets) {
  std::string value;
  for (const ClockOffset& clock : offsets) {
    value +=
        base::cat(value.empty() ? "" : " ", clock.node, ",", clock.other, ",", clock.offset_ms);
  }
  return value;
}

std::vector<DownLink> parse_links_value(std::string_view value) {
  std::vector<DownLink> links;
  for (const auto& fields : warning_entries(value, 3)) {
    const auto link = base::parse_integer<std::uint32_t>(fields[1]);
    const auto since = base::parse_integer<std::int64_t>(fields[2]);
    if (link && since) links.push_back({std::string(fields[0]), *link, *since});
  }
  return links;
}

std::optional<LowDisk> parse_disk_value(std::string_view value) {
  for (const auto& fields : warning_entries(value, 2)) {
    const auto below = base::parse_integer<std::uint32_t>(fields[1]);
    if (below) return LowDisk{std::string(fields[0]), *below};
  }
  return std::nullopt;
}

std::vector<ClockOffset> parse_clocks_value(std::string_view value) {
  std::vector<ClockOffset> offsets;
  for (const auto& fields : warning_entries(value, 3)) {
    const auto offset = base::parse_integer<std::int64_t>(fields[2]);
    // Readers take the absolute value.
    if (!offset || *offset == std::numeric_limits<std::int64_t>::min()) continue;
    offsets.push_back({std::string(fields[0]), std::string(fields[1]), *offset});
  }
  return offsets;
}

}  // namespace systole::model
