#include "agents/native/mirror/core/resync_pace.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace systole::mirror {
namespace {

constexpr std::int64_t kMibRate = 1024;

/// A resync that is as fast as the limit and the hardware allow.
struct PacedResync {
  /// Returns the average part of the hardware that the resync has used, in percent.
  std::int64_t run(int seconds) {
    std::int64_t total = 0;
    for (int i = 0; i < seconds; ++i) {
      const std::int64_t rate = std::min(pace.limit(), capacity);
      sample.now += Seconds(1);
      sample.left_kib -= rate;
      sample.link_kib += (is_empty ? 0 : rate) + writes;
      sample.written_kib += writes;
      sample.requests += requests - lost_requests * rate / capacity;
      sample.waited += waiting;
      pace.observe(sample);
      total += rate;
    }
    return total * 100 / seconds / capacity;
  }

  ResyncPace pace{std::nullopt};
  std::int64_t capacity = 100 * kMibRate;
  bool is_empty = false;
  std::int64_t writes = 0;
  std::int64_t requests = 0;
  std::int64_t lost_requests = 0;  ///< beside the full rate
  Milliseconds waiting{};
  PaceSample sample{.left_kib = std::int64_t{1} << 40};
};

TEST(ResyncPace, HasNoLimit_BesideAQuietService) {
  PacedResync resync{.waiting = Milliseconds(100)};
  EXPECT_EQ(resync.run(600), 100);
}

TEST(ResyncPace, LeavesABusyServiceMoreThanHalf_OnAnyHardware) {
  for (const std::int64_t mib : {10, 110, 1100}) {
    PacedResync resync{.capacity = mib * kMibRate, .writes = 4 * kMibRate, .waiting = Seconds(1)};
    const std::int64_t percent = resync.run(900);
    EXPECT_TRUE(percent >= 37 && percent <= (mib == 10 ? 46 : 40)) << mib << ": " << percent;
  }
}

TEST(ResyncPace, TakesMore_TheLessItDisturbsTheService) {
  for (const auto& [lost, percent] : {std::pair{1000, 42}, {700, 60}, {300, 100}, {0, 100}}) {
    PacedResync resync{.requests = 1000, .lost_requests = lost, .waiting = Seconds(1)};
    resync.run(20);
    const std::int64_t before = resync.sample.requests;
    EXPECT_LE(std::abs(resync.run(100) - percent), 1) << lost;
    EXPECT_GT(resync.sample.requests - before, 100 * 1000 / 2) << lost;
  }
}

TEST(ResyncPace, SpeedsUp_WhenTheServiceRests) {
  PacedResync resync{.waiting = Seconds(1)};
  resync.run(20);
  resync.waiting = {};
  EXPECT_EQ(resync.run(6), 37);
  resync.run(10);
  EXPECT_EQ(resync.run(10), 100);
}

TEST(ResyncPace, SlowsDown_WhenDataFollowAnEmptyArea) {
  for (const std::int64_t mib : {200, 2000}) {
    PacedResync resync{.capacity = mib * kMibRate, .is_empty = true, .waiting = Seconds(1)};
    resync.run(20);
    resync.capacity = 100 * kMibRate;
    resync.is_empty = false;
    resync.run(45);
    EXPECT_EQ(resync.run(60), 37) << mib;
  }
}

TEST(ResyncPace, NoticesFasterHardware_AtTheNextMeasurement) {
  PacedResync resync{.waiting = Seconds(1)};
  resync.run(20);
  resync.capacity *= 4;
  resync.run(300);
  EXPECT_EQ(resync.run(60), 37);
}

TEST(ResyncPace, RecoversSoon_FromAMomentOfOverload) {
  for (const int beginning : {0, 20}) {
    PacedResync resync{.waiting = Seconds(1)};
    if (beginning > 0) resync.run(beginning);
    resync.capacity /= 50;
    resync.run(6);
    resync.capacity *= 50;
    resync.run(35);
    EXPECT_EQ(resync.run(60), 37) << beginning;
  }
}

TEST(ResyncPace, LeavesRoomOnASharedLink_ButPassesEmptyAreasQuickly) {
  PacedResync resync{.pace = ResyncPace(100 * kMibRate)};
  EXPECT_EQ(resync.run(60), 80);
  resync.writes = 20 * kMibRate;
  resync.run(6);
  EXPECT_EQ(resync.run(60), 60);
  resync.writes = 95 * kMibRate;
  resync.run(6);
  EXPECT_EQ(resync.run(60), 30);
  resync.capacity = 900 * kMibRate;
  resync.is_empty = true;
  resync.run(6);
  EXPECT_EQ(resync.run(60), 100);
}

TEST(ResyncPace, KeepsItsLimit_IfACounterWraps) {
  PacedResync resync{.waiting = Seconds(1)};
  resync.run(20);
  resync.sample.link_kib -= std::int64_t{1} << 31;
  EXPECT_EQ(resync.run(20), 37);
}

}  // namespace
}  // namespace systole::mirror
