#include "lib/ocf/unit_name.h"

#include <gtest/gtest.h>

namespace systole::ocf {
namespace {

TEST(UnitName, ServicesNeedNoSuffix) {
  EXPECT_EQ(unit_name("nginx"), "nginx.service");
  EXPECT_EQ(unit_name("getty@tty1"), "getty@tty1.service");
  EXPECT_EQ(unit_name("backup.timer"), "backup.timer");
  EXPECT_EQ(unit_name("php8.2-fpm"), "php8.2-fpm.service");
  EXPECT_EQ(unit_name("a/b"), "");
}

}  // namespace
}  // namespace systole::ocf
