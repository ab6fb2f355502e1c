#include "agents/native/ip/corosync_socket.h"

#include <array>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <set>
#include <string>

#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"

namespace systole::native::ip {
namespace {

constexpr size_t kLocalAddressColumn = 1;
constexpr size_t kInodeColumn = 9;

/// /proc/net/udp shows an address as 32-bit words in the host's byte order, and then the port.
std::string socket_table_prefix(const netlink::IpAddress& address) {
  std::string text;
  for (size_t offset = 0; offset < address.bytes().size(); offset += sizeof(uint32_t)) {
    uint32_t word = 0;
    std::memcpy(&word, address.bytes().subspan(offset).data(), sizeof word);
    std::array<char, 9> digits{};
    std::snprintf(digits.data(), digits.size(), "%08X", word);
    text += digits.data();
  }
  return text + ":";
}

/// The targets of the links in /proc/PID/fd for the UDP sockets that are bound to the address.
std::set<std::string> sockets_bound_to(const netlink::IpAddress& address) {
  const std::string table =
      read_file(address.is_ipv6() ? "/proc/net/udp6" : "/proc/net/udp").value_or("");
  const std::string prefix = socket_table_prefix(address);
  std::set<std::string> sockets;
  for (const std::string_view line : base::split(table, "\n")) {
    const std::vector<std::string_view> columns = base::split(line, " ");
    if (columns.size() > kInodeColumn && columns[kLocalAddressColumn].starts_with(prefix)) {
      sockets.insert(base::cat("socket:[", columns[kInodeColumn], "]"));
    }
  }
  return sockets;
}

}  // namespace

bool corosync_uses(const netlink::IpAddress& address) {
  namespace fs = std::filesystem;
  const auto pid =
      base::parse_integer<int>(base::trim(read_file("/run/corosync.pid").value_or("")));
  if (!pid) return false;
  const std::string process = base::cat("/proc/", *pid);
  if (read_file(process + "/comm").value_or("") != "corosync\n") return false;
  const std::set<std::string> sockets = sockets_bound_to(address);
  std::error_code error;
  for (fs::directory_iterator each(process + "/fd", error), end; !error && each != end;
       each.increment(error)) {
    std::error_code closed;
    if (sockets.contains(fs::read_symlink(each->path(), closed).string())) return true;
  }
  return false;
}

}  // namespace systole::native::ip
