#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// What a controller finds wrong with its node, and publishes in transient node attributes. No
/// plan depends on them. A value is a list of entries, separated by blanks, with fields that are
/// separated by commas. Readers skip further fields and invalid entries, so a later release may
/// append fields.
namespace systole::model {

inline constexpr std::string_view kLinksAttribute = "#systole-links";
inline constexpr std::string_view kDiskAttribute = "#systole-disk";
inline constexpr std::string_view kClocksAttribute = "#systole-clocks";

/// A link of Corosync that does not reach a peer which another link reaches.
struct DownLink {
  std::string peer;
  std::uint32_t link = 0;
  std::int64_t since = 0;  ///< seconds since the epoch

  bool operator==(const DownLink&) const = default;
};

/// A folder of the cluster whose file system is nearly full.
struct LowDisk {
  std::string path;
  std::uint32_t below_mib = 0;  ///< less than this is free

  bool operator==(const LowDisk&) const = default;
};

/// The clock of `node` is ahead of that of `other`, or behind it if the offset is negative.
struct ClockOffset {
  std::string node;
  std::string other;
  std::int64_t offset_ms = 0;

  bool operator==(const ClockOffset&) const = default;
};

// Each of these is empty if there is nothing to warn of.
std::string links_value(const std::vector<DownLink>& links);
std::string disk_value(const std::optional<LowDisk>& disk);
std::string clocks_value(const std::vector<ClockOffset>& offsets);

std::vector<DownLink> parse_links_value(std::string_view value);
std::optional<LowDisk> parse_disk_value(std::string_view value);
std::vector<ClockOffset> parse_clocks_value(std::string_view value);

}  // namespace systole::model
