#include "agents/native/health/accept_queue.h"

#include <charconv>
#include <cstring>
#include <fstream>
#include <thread>

#include "lib/base/strings.h"

namespace systole::health {
namespace {

constexpr base::Milliseconds kQueuePoll{50};
constexpr std::string_view kListenState = "0A";

std::uint32_t hex_number(std::string_view text) {
  std::uint32_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number, 16);
  return number;
}

std::uint32_t hex_after_colon(std::string_view field) {
  return hex_number(field.substr(field.find(':') + 1));
}

/// `field` is ADDRESS:PORT. The address consists of 32-bit words in the machine's byte order.
bool listens_at(std::string_view field, const ipvs::Endpoint& endpoint) {
  if (hex_after_colon(field) != endpoint.port) return false;
  const std::string_view digits = field.substr(0, field.find(':'));
  if (digits.find_first_not_of('0') == std::string_view::npos) return true;
  std::vector<std::uint8_t> bytes(digits.size() / 8 * 4);
  for (std::size_t at = 0; at < bytes.size(); at += 4) {
    const std::uint32_t word = hex_number(digits.substr(2 * at, 8));
    std::memcpy(&bytes[at], &word, sizeof word);
  }
  const auto address = netlink::IpAddress::from_bytes(bytes);
  return address &&
         (*address == endpoint.address || address->text() == "::ffff:" + endpoint.address.text());
}

std::uint64_t waiting_connections(const ipvs::Endpoint& endpoint) {
  std::uint64_t count = 0;
  for (const char* path : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream table(path);
    std::string line;
    std::getline(table, line);
    while (std::getline(table, line)) {
      // The fields are: number, local address, remote address, state, tx_queue:rx_queue.
      const std::vector<std::string_view> fields = base::split(line, " ");
      // The kernel lists the listeners first, and the rest can be very long.
      if (fields.size() < 5 || fields[3] != kListenState) break;
      if (listens_at(fields[1], endpoint)) count += hex_after_colon(fields[4]);
    }
  }
  return count;
}

}  // namespace

bool is_accept_queue_stuck(const ipvs::Endpoint& endpoint, base::Milliseconds timeout) {
  const auto end = std::chrono::steady_clock::now() + timeout;
  for (std::uint64_t before = 0;; std::this_thread::sleep_for(kQueuePoll)) {
    const std::uint64_t waiting = waiting_connections(endpoint);
    if (waiting == 0 || waiting < before) return false;
    if (std::chrono::steady_clock::now() >= end) return true;
    before = waiting;
  }
}

}  // namespace systole::health
