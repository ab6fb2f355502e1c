// systole-watch-finder QUERY [ARGUMENT...]
//
// Finds what the executor should watch for a resource. Every query can block on a hung file system,
// process or network driver, so the executor runs them in this process. It prints one answer a
// line, and nothing if there is none.
//
//   pid-file FILE             PID
//   nginx CONFIG              PID
//   apache CONFIG ENV_FILES   PID
//   daemons                   PID RESOURCE, oldest first
//   addresses                 LINK_INDEX ADDRESS
//   directory PATH            the path without symbolic links
//
// A running executor starts whichever finder is installed, so these queries must keep working after
// a package upgrade.

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <filesystem>
#include <string>
#include <vector>

#include "agents/executor/finder/daemons.h"
#include "agents/executor/finder/pid_files.h"

namespace {

namespace finder = systole::executor::finder;

constexpr int kUsageError = 64;

int print_pid(const std::string& pid_file) {
  if (const auto pid = finder::read_pid_file(pid_file)) std::printf("%d\n", *pid);
  return 0;
}

int print_daemons() {
  for (const finder::Daemon& each : finder::find_daemons("/proc", getpid())) {
    // Any user can set the variable, and must not be able to add lines with it.
    if (each.resource.find('\n') != std::string::npos) continue;
    std::printf("%d %s\n", each.pid, each.resource.c_str());
  }
  return 0;
}

/// nullptr for an address of another family.
const void* ip_address_of(const sockaddr* address) {
  if (address == nullptr) return nullptr;
  if (address->sa_family == AF_INET)
    return &reinterpret_cast<const sockaddr_in*>(address)->sin_addr;
  if (address->sa_family != AF_INET6) return nullptr;
  return &reinterpret_cast<const sockaddr_in6*>(address)->sin6_addr;
}

int print_addresses() {
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0) {
    std::perror("cannot list the addresses");
    return 1;
  }
  for (const ifaddrs* each = all; each != nullptr; each = each->ifa_next) {
    const void* address = ip_address_of(each->ifa_addr);
    if (address == nullptr) continue;
    std::array<char, INET6_ADDRSTRLEN> text{};
    inet_ntop(each->ifa_addr->sa_family, address, text.data(), text.size());
    // The name may be a label such as eth0:1, which the kernel resolves to its link.
    std::printf("%u %s\n", if_nametoindex(each->ifa_name), text.data());
  }
  freeifaddrs(all);
  return 0;
}

int print_directory(const std::string& path) {
  std::error_code error;
  const std::filesystem::path resolved = std::filesystem::canonical(path, error);
  if (!error) std::printf("%s\n", resolved.c_str());
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  const auto is = [&](const char* query, std::size_t arguments) {
    return words.size() == arguments + 1 && words[0] == query;
  };
  if (is("pid-file", 1)) return print_pid(words[1]);
  if (is("nginx", 1)) return print_pid(finder::nginx_pid_file(words[1]));
  if (is("apache", 2)) return print_pid(finder::apache_pid_file(words[1], words[2]));
  if (is("daemons", 0)) return print_daemons();
  if (is("addresses", 0)) return print_addresses();
  if (is("directory", 1)) return print_directory(words[1]);
  std::fputs("systole-watch-finder: unknown query; only the executor runs this program\n", stderr);
  return kUsageError;
}
