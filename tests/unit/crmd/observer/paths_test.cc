#include "crmd/survey/core/paths.h"

#include <gmock/gmock.h>

#include "crmd/observer/core/watch_budget.h"
#include "crmd/survey/core/memory.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

TEST(ObservedPaths, CountSettingsProgramsAndData) {
  for (const char* path :
       {"/etc/nginx/nginx.conf", "/usr/share/php/Psr/log/Logger.php", "/opt/app/cache/store.py",
        "/var/lib/mysql/ib_logfile0", "/var/lib/samba/private/passdb.tdb", "/etc/hosts.allow",
        "/var/spool/postfix/deferred/A/A1", "/var/lib/kafka/orders-0/00000000.log",
        "/var/cache/bind/Kexample.org.+013+20406.private"})
    EXPECT_EQ(classify(path), PathClass::kOrdinary) << path;
}

TEST(ObservedPaths, LeaveOutLogsCachesLocksAndTheIdentity) {
  for (const char* path :
       {"/var/log/x/y", "/opt/app/logs/out", "/srv/app.log.1", "/etc/ld.so.cache", "/run/x",
        "/opt/app/__pycache__/a.pyc", "/var/lib/app/app.lock", "/etc/nginx/nginx.conf~",
        "/var/cache/bind/managed-keys.bind.jnl", "/etc/machine-id", "/etc/ssh/ssh_host_rsa_key",
        "/etc/passwd", "/opt/app/media.before-mirror/a.png"})
    EXPECT_NE(classify(path), PathClass::kOrdinary) << path;
}

TEST(ObservedPaths, NameADataDirectoryThatCanBeMounted) {
  EXPECT_EQ(data_directory_of("/var/lib/mysql/shop/a.ibd", {}), "/var/lib/mysql");
  EXPECT_EQ(data_directory_of("/var/lib/pg/16/base/1", {"/var/lib/pg/15"}), "/var/lib/pg/16");
  EXPECT_EQ(data_directory_of("/opt/app/data/a.db", {}), "/opt/app/data");
  EXPECT_EQ(data_directory_of("/var/lib/a.db", {}), "/var/lib/a.db");
  EXPECT_EQ(data_directory_of("/var/cache/bind/db.example", {}), "/var/cache/bind");
  EXPECT_EQ(data_directory_of("/a.db", {}), "/a.db");
}

TEST(ObservedPaths, NameTheHomeOfAnApplication_ButNoSystemOrSharedFolder) {
  EXPECT_EQ(home_of("/home/deploy/app/current/public"), "/home/deploy/app");
  EXPECT_EQ(home_of("/data/site"), "/data/site");
  EXPECT_EQ(home_of("/mnt/disk/site/index.html"), "/mnt/disk/site");
  for (const char* path : {"/home", "/home/deploy", "/data", "/var/lib/x", "/usr/share/x/y",
                           "/root/.ssh/id", "/data/logs/x", "/data/cache", "/srv/site"})
    EXPECT_EQ(home_of(path), "") << path;
}

TEST(ObservedPaths, AreFoundInSettings_WithAnyLineEnd) {
  EXPECT_THAT(mentioned_paths("\xEF\xBB\xBF# /etc/no\r\ncert = </etc/a.pem\r\n;key=/etc/no\n\tmap "
                              "hash:/etc/b; # /no\nurl http://x/y"),
              testing::ElementsAre("/etc/a.pem", "/etc/b"));
  EXPECT_TRUE(mentions("listen 10.0.0.1:80", "10.0.0.1"));
  EXPECT_FALSE(mentions("listen 10.0.0.11:80\n#10.0.0.1", "10.0.0.1"));
}

TEST(Usage, StaysBounded_AndKeepsRoomForSettings) {
  Usage usage;
  for (std::size_t i = 0; i < 3 * kMostFiles; ++i)
    usage.note(base::cat("/srv/", i), Access::kRead, "m");
  EXPECT_EQ(usage.read.size(), kMostFiles);
  usage.note("/etc/app.conf", Access::kRead, "m");
  EXPECT_TRUE(usage.read.contains("/etc/app.conf"));
}

TEST(ObserverMemory, OpensFormatOne_AndRefusesALaterOne) {
  const std::string text =
      "observer-memory,1 read,/etc/a%20b,m written,/srv/d,m logs,/var/log/a,m package,p,7 "
      "password,u,9,f,1";
  const auto memory = parse_memory(text);
  ASSERT_TRUE(memory);
  EXPECT_TRUE(memory->usage.read.contains("/etc/a b"));
  EXPECT_EQ(to_text(*memory), text);
  EXPECT_EQ(parse_memory("observer-memory,10 x").error().code, base::Errc::kVersion);
  EXPECT_EQ(*parse_memory(std::string(9, '\0')), Memory());
}

TEST(WatchBudget, LimitsALastingFloodToItsShare) {
  using Time = WatchBudget::Time;
  const Time step = std::chrono::milliseconds(1);
  const Time hour = std::chrono::hours(1);
  WatchBudget budget;
  Time spent{};
  for (Time now{}; now < hour; spent += step)
    now += budget.spend(step, now) ? step : WatchBudget::kPause;
  EXPECT_LT(spent, hour / 200);
  EXPECT_GT(spent, hour / 300);
}

}  // namespace
}  // namespace systole::observer
