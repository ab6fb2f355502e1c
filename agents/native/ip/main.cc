// ocf:systole:ip: an IPv4 or IPv6 address that moves between nodes.
#include <array>

#include "agents/native/common/agent.h"
#include "agents/native/ip/actions.h"
#include "agents/native/ip/config.h"

int main(int argc, char** argv) {
  using systole::native::Action;
  namespace ip = systole::native::ip;
  constexpr std::array kActions = {
      Action{"start", ip::start}, Action{"stop", ip::stop},
      Action{.name = "monitor", .run = ip::monitor, .interval = "10s", .depth = "0"},
      Action{"reload-agent", ip::reload}, Action{"validate-all", ip::validate}};
  return systole::native::run_agent(
      {"ip", "Manages an IPv4 or IPv6 address",
       "Adds an address to a network interface and announces it to the neighbours. Start fails if "
       "the interface has no carrier or if another machine has the address. The monitor checks the "
       "address and the carrier. With OCF_CHECK_LEVEL=10 it also checks that no other machine "
       "answers for the address.",
       ip::parameters(), kActions},
      argc, argv);
}
