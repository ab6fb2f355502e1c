#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "agents/native/mirror/control/resource_text.h"
#include "lib/base/result.h"

/// The text of a resource file of DRBD 8.4. The readers also accept a file that a user has edited.
namespace systole::crmd::mirrors {

using mirror::device_in;
using mirror::disk_in;
using mirror::resource_path;
using mirror::with_disk;

struct MirrorEnd {
  std::string node;
  std::string address;
  std::string disk;
  std::string host_name{};  ///< lets an administrator run drbdadm if it differs from `node`
};

struct MirrorSpec {
  std::string name;
  int minor = 0;
  int port = 0;
  std::string secret{};
  std::array<MirrorEnd, 2> ends{};
};

std::string resource_text(const MirrorSpec& spec);

/// DRBD's fencing needs the cluster's resource. Before that exists, it would block all writes for
/// good if the link broke.
enum class DrbdFencing : std::uint8_t { kOff, kOn };
std::string with_fencing(std::string text, DrbdFencing fencing);

/// Gives a file of release 0.4 the handler and the settings of ocf:systole:mirror. It keeps what
/// the user has added, and leaves a file that has them as it is.
std::string for_native_agent(std::string_view text);
/// kUnsupported if the user's changes would keep that agent from starting.
base::Result<void> check_for_native_agent(std::string_view name, std::string_view text);

/// Replaces the IP address `from` of an end with `to`, of the same family. The port stays.
std::string with_address(std::string text, std::string_view from, std::string_view to);
bool has_address(std::string_view text, std::string_view address);

/// `used` is the output of `drbdadm dump` and `ss` on both nodes.
int free_minor(std::string_view used);
int free_port(std::string_view used);

}  // namespace systole::crmd::mirrors
