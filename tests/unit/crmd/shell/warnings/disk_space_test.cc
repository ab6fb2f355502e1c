#include "crmd/shell/warnings/disk_space.h"

#include <gtest/gtest.h>

namespace systole::crmd {
namespace {

/// All numbers are MiB, and 0 stands for no warning.
std::uint32_t disk_warning(std::uint64_t size, std::uint64_t free, std::uint32_t shown = 0) {
  const auto before = shown == 0 ? std::nullopt : std::optional(model::LowDisk{"/a", shown});
  return find_low_disk({{"/a", size << 20U, free << 20U}}, before)
      .value_or(model::LowDisk())
      .below_mib;
}

TEST(LowDisk, DependsOnTheSize) {
  EXPECT_EQ(disk_warning(100000, 256), 0U);
  EXPECT_EQ(disk_warning(100000, 255), 256U);
  EXPECT_EQ(disk_warning(1000, 101), 0U);
  EXPECT_EQ(disk_warning(1000, 99), 128U);
  EXPECT_EQ(disk_warning(50, 31), 32U);
  EXPECT_EQ(disk_warning(50, 0), 16U);
}

TEST(LowDisk, DoesNotFlapAtABoundary) {
  EXPECT_EQ(disk_warning(100000, 260, 256), 256U);
  EXPECT_EQ(disk_warning(100000, 330, 256), 0U);
  EXPECT_EQ(disk_warning(100000, 63, 128), 64U);
  EXPECT_EQ(disk_warning(100000, 65, 64), 64U);
  EXPECT_EQ(disk_warning(100000, 90, 64), 128U);
}

}  // namespace
}  // namespace systole::crmd
