#include "agents/native/mirror/control/tunnel_file.h"

#include <gtest/gtest.h>

namespace systole::mirror {
namespace {

Tunnel example_tunnel() {
  const auto key = [](char c) { return std::string(43, c) + "="; };
  return {7789,
          true,
          {{{"node1", "fd00::1", key('a'), key('+')}, {"node2", "fd00::2", key('c'), key('/')}}}};
}

TEST(TunnelFile, IsReadAsItWasWritten) {
  const Tunnel tunnel = example_tunnel();
  EXPECT_EQ(parse_tunnel(to_text(tunnel)), tunnel);
  EXPECT_EQ(tunnel.peer_of("NODE2"), &tunnel.ends.front());
  EXPECT_EQ(tunnel.peer_of("node1.example.org"), &tunnel.ends.back());
  EXPECT_EQ(tunnel.peer_of("node3"), nullptr);
}

TEST(TunnelFile, IsRefused_IfAValueCouldChangeACommand) {
  const std::string text = to_text(example_tunnel());
  for (const auto& [from, to] : {std::pair<std::string, std::string>{"tunnel-1", "tunnel-2"},
                                 {"7789", "254"},
                                 {"7789", "65536"},
                                 {"fd00::2", "all"},
                                 {"aaaa", "a;aa"},
                                 {"\nend node=node2", " node=node2"}}) {
    std::string changed = text;
    changed.replace(changed.find(from), from.size(), to);
    EXPECT_FALSE(parse_tunnel(changed)) << to;
  }
}

}  // namespace
}  // namespace systole::mirror
