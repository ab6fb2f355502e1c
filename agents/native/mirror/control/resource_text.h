#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// The parts of DRBD's resource file that both the agent and the commands read and change.
namespace systole::mirror {

inline constexpr std::string_view kResourceFolder = "/etc/drbd.d";
/// The beginning of a file that `service add` has written, in any release.
inline constexpr std::string_view kResourceHeading = "# Written by 'systole service add'.";
/// The agent appends this to a name that leads to a wrong disk, so that drbdadm cannot use it.
inline constexpr std::string_view kRefusedSuffix = ".refused";

std::string resource_path(std::string_view name);

/// Without comments and punctuation. The words point into `text`.
std::vector<std::string_view> resource_words(std::string_view text);

/// These two are empty if the text does not have them. The disk is without kRefusedSuffix.
std::string device_in(std::string_view text);
std::string disk_in(std::string_view text, std::string_view host);

struct Endpoint {
  std::string address{};  ///< without brackets; empty if the text has none for this host
  std::optional<std::int64_t> port{};
};
Endpoint endpoint_in(std::string_view text, std::string_view host);

/// Leaves a text as it is if it has no disk for this host.
std::string with_disk(std::string text, std::string_view host, std::string_view disk);

/// Whether the path is below /dev, and needs no escaping in a resource file or a report.
bool is_disk_path(std::string_view path);

}  // namespace systole::mirror
