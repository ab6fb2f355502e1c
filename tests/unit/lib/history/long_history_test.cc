#include "tests/unit/lib/history/history_of_a_cluster.h"

namespace systole::history::testing {
namespace {

TEST_F(HistoryOfACluster, CountsAServiceAsUp_WhenAllItsEventsHaveExpired) {
  status_ = R"(<node_state id="2" uname="node2" in_ccm="true"><lrm><lrm_resources>
      <lrm_resource id="web"><lrm_rsc_op operation="start" call-id="3" rc-code="0"/></lrm_resource>
      </lrm_resources></lrm></node_state>)";
  EXPECT_EQ(row("web").observed, Milliseconds(100'000));
  EXPECT_EQ(row("web").outages, 0U);
}

TEST_F(HistoryOfACluster, ReadsTheEventsOfALongRetryOnlyAFewTimes) {
  const std::int64_t end = 12 * 24 * kOneHour;
  coverage_ = {{at(0), at(end)}};
  start(0, "web", "node2");
  fail(100'000, "monitor", "web", "node2");
  for (std::int64_t time = 101'000; time < end; time += 240'000)
    fail(time, "start", "web", "node2");
  EXPECT_FALSE(lines().empty());
  EXPECT_LT(events_read_, 3 * Timeline::events.size());
}

}  // namespace
}  // namespace systole::history::testing
