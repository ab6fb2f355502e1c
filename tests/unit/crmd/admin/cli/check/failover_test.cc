#include <gtest/gtest.h>

#include "tests/unit/crmd/admin/cli/check/example.h"

namespace systole::crmd::check_command {
namespace {

class FailoverTime : public testing::Test, public Example {
 protected:
  /// "expected/limit" of each phase in milliseconds, and then the dominant setting.
  std::string phases() const {
    const Failover failover = with_facts(estimate_failover);
    const auto text = [](std::optional<Milliseconds> time) {
      return time ? cat(time->count()) : "?";
    };
    std::string out;
    for (const Phase& phase : failover.phases)
      out += cat(text(phase.expected), "/", text(phase.limit), " ");
    return out + failover.dominant()->setting;
  }
};

TEST_F(FailoverTime, LeavesUnmeasuredPhasesOpen) {
  EXPECT_EQ(phases(), "3000/3000 3600/3600 15000/15000 ?/60000 ?/20000 pcmk_delay_base of fa");
}

TEST_F(FailoverTime, TakesTheLongestChainAndTheLastFencing) {
  devices = device("fa", "pcmk_host_list=a pcmk_delay_base=5s") + device("fb", "pcmk_host_list=b");
  resources = cat("<group id='g'>", primitive("x", "ocf:t:t"), primitive("y", "ocf:t:t"),
                  "</group>", primitive("z", "ocf:t:t"), primitive("alone", "ocf:t:t"));
  constraints = "<rsc_order id='o' first='g' then='z'/>";
  for (const auto& [id, time] : {std::pair("x", 1s), {"y", 7s}, {"z", 2s}, {"alone", 9s}}) {
    record(0s, history::Action{"a", id, "start", 0s, time});
  }
  record(10s, history::NodeChange{history::NodeChange::Kind::kLost, "a"});
  record(17s, history::Fencing{"a", "reboot", "b", "b", "c", true});
  EXPECT_EQ(phases(), "3000/3000 3600/3600 5000/5000 2000/60000 10000/60000 the start of y");
}

TEST_F(FailoverTime, WaitsLikeTheFencer_Watchdog) {
  use_watchdog("80", 35s);
  EXPECT_EQ(phases(), "3000/3000 3600/33600 0/0 80000/80000 ?/20000 stonith-watchdog-timeout");
  use_watchdog("70", 35s);
  EXPECT_EQ(phases(), "3000/3000 3600/33600 0/0 73000/73000 ?/20000 SBD_WATCHDOG_TIMEOUT");
}

TEST_F(FailoverTime, Ends_LoopOfOrders) {
  resources = primitive("x", "ocf:t:t") + primitive("y", "ocf:t:t");
  constraints = "<rsc_order id='o' first='x' then='y'/><rsc_order id='p' first='y' then='x'/>";
  EXPECT_EQ(with_facts(estimate_failover).phases.back().limit, 40s);
}

}  // namespace
}  // namespace systole::crmd::check_command
