#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "crmd/admin/cli/check/boot_units.h"
#include "crmd/facts/sbd_settings.h"

namespace systole::crmd::check_command {
namespace {

using namespace std::chrono_literals;
using namespace facts;
namespace fs = std::filesystem;

TEST(SbdSettings, ReadsLikeSystemd) {
  const SbdSettings settings = parse_sbd_settings(
                                   "# it's=\"a comment\r\nSBD_WATCHDOG_TIMEOUT=5\n ; "
                                   "too\nSBD_DEVICE=\"/dev/a;\\\n/dev/b\"\r\n"
                                   "SBD_OPTS=\nSBD_WATCHDOG_TIMEOUT = '15' \n")
                                   .value();
  EXPECT_THAT(settings.devices, testing::ElementsAre("/dev/a", "/dev/b"));
  EXPECT_EQ(settings.watchdog_timeout, 15s);
  EXPECT_EQ(parse_sbd_settings("# a\rSBD_WATCHDOG_TIMEOUT=7\r")->watchdog_timeout, 7s);
  EXPECT_EQ(parse_sbd_settings("")->watchdog_timeout, 5s);
}

TEST(SbdSettings, NamesTheLine_BadInput) {
  for (const char* line : {"SBD_WATCHDOG_TIMEOUT=10 # s", "export SBD_DEVICE=/dev/a", "<cib/>",
                           "SBD_WATCHDOG_TIMEOUT=soon"}) {
    const auto settings = parse_sbd_settings(std::string("\n") + line);
    ASSERT_FALSE(settings.ok()) << line;
    EXPECT_THAT(settings.error().message, testing::StartsWith("line 2: "));
  }
}

TEST(SbdSettings, ReadsVeryLongLines) {
  const std::string blanks(500000, ' ');
  const auto settings = parse_sbd_settings(blanks + "SBD_WATCHDOG_TIMEOUT=" + blanks + "'7'");
  EXPECT_EQ(settings.value().watchdog_timeout, 7s);
}

TEST(SbdSettings, ReadsADump) {
  const SbdHeader header =
      parse_sbd_header("d",
                       "Timeout (watchdog) : 15\nTimeout (loop)     : 1\nTimeout (msgwait)  : 30\n")
          .value_or(SbdHeader());
  EXPECT_EQ(header.watchdog, 15s);
  EXPECT_EQ(header.msgwait, 30s);
  EXPECT_FALSE(parse_sbd_header("d", "== Header on disk d NOT dumped\n"));
}

TEST(BootUnits, FollowTheLinksOfSystemdAndInit) {
  const fs::path root = fs::temp_directory_path() / ("systole-units-" + std::to_string(getpid()));
  const auto link = [&root](const char* target, const char* path) {
    fs::create_directories((root / path).parent_path());
    fs::create_symlink(target, root / path);
  };
  link("/lib/systemd/system/mariadb.service",
       "etc/systemd/system/multi-user.target.wants/mariadb.service");
  link("/lib/systemd/system/mariadb.service", "etc/systemd/system/mysql.service");
  link("../init.d/old", "etc/rc2.d/S01old");
  link("../init.d/off", "etc/rc2.d/K01off");
  link("../init.d/native", "etc/rc2.d/S01native");
  std::ofstream(root / "etc/systemd/system/native.service") << "[Service]\n";
  const auto enabled = [&root](const char* standard, const char* type) {
    return unit_enabled_at_boot({standard, "", type}, root).value_or("");
  };
  EXPECT_EQ(enabled("systemd", "mariadb"), "mariadb.service");
  EXPECT_EQ(enabled("service", "mysql"), "mariadb.service");
  EXPECT_EQ(enabled("lsb", "old"), "old.service");
  EXPECT_EQ(enabled("lsb", "off"), "");
  EXPECT_EQ(enabled("systemd", "native"), "");
  EXPECT_EQ(enabled("ocf", "mariadb"), "");
  fs::remove_all(root);
}

}  // namespace
}  // namespace systole::crmd::check_command
