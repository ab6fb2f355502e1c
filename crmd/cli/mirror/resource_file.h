#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

/// The text of a resource file of DRBD 8.4. The readers also accept a file that a user has edited.
namespace systole::crmd::mirror_command {

struct MirrorEnd {
  std::string host;
  std::string address;
  std::string disk;
};

struct MirrorSpec {
  std::string name;
  int minor = 0;
  int port = 0;
  std::string secret{};
  std::array<MirrorEnd, 2> ends{};
};

std::string resource_path(std::string_view name);
std::string resource_text(const MirrorSpec& spec);

/// DRBD's fencing needs the cluster's resource. Before that exists, it would block all writes for
/// good if the link broke.
enum class DrbdFencing : std::uint8_t { kOff, kOn };
std::string with_fencing(std::string text, DrbdFencing fencing);

/// These two are empty if the text does not have them.
std::string device_in(std::string_view text);
std::string disk_in(std::string_view text, std::string_view host);

/// REQUIRES: disk_in() is not empty.
std::string with_disk(std::string text, std::string_view host, std::string_view disk);

/// `used` is the output of `drbdadm dump` and `ss` on both nodes.
int free_minor(std::string_view used);
int free_port(std::string_view used);

}  // namespace systole::crmd::mirror_command
