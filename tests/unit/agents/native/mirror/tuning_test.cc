#include "agents/native/mirror/core/tuning.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr std::string_view kFileOfRelease6 = R"(disk {
    c-fill-target 1M;
    # A comment about c-max-rate 5M;
    c-min-rate 20M;
})";

/// The lines that matter of `drbdsetup show --show-defaults`.
constexpr std::string_view kShown = R"(resource db {
    net {
        max-epoch-size  	2048; # default
        max-buffers     	2048; # default
    }
    _remote_host {
        address			ipv6 [fd00::2]:7789;
    }
    _this_host {
        address			ipv6 [fd00::1]:7789;
        volume 0 {
            device			minor 3;
            disk {
                resync-rate     	250k; # bytes/second, default
                al-extents      	1237; # default
                discard-zeroes-if-aligned	yes; # default
                c-plan-ahead    	20; # 1/10 seconds, default
                c-delay-target  	10; # 1/10 seconds, default
                c-fill-target   	2048s; # bytes
                c-max-rate      	102400k; # bytes/second, default
                c-min-rate      	20480k; # bytes/second
                rs-discard-granularity	0; # default
            }
        }
    }
})";

constexpr Hardware kServer{.link_mbit = 1000, .memory_kib = 16 << 20};

std::string commands_for(const Hardware& hardware, std::string_view file = kFileOfRelease6,
                         std::string_view shown = kShown) {
  std::string text;
  for (const auto& command : tuning_commands(hardware, file, shown))
    text += base::join(command, " ") + "\n";
  return text;
}

TEST(Tuning, ReplacesTheSettingsOfRelease6) {
  EXPECT_EQ(commands_for(kServer),
            "drbdsetup disk-options 3 --c-fill-target=0s --c-delay-target=1 --c-plan-ahead=5 "
            "--resync-rate=10240k --c-min-rate=0k\n"
            "drbdsetup net-options ipv6:[fd00::1]:7789 ipv6:[fd00::2]:7789 --max-buffers=11474 "
            "--max-epoch-size=11474\n"
            "drbdsetup disk-options 3 --al-extents=6433\n");
  EXPECT_FALSE(has_own_rates(kFileOfRelease6));
}

TEST(Tuning, FollowsTheLinkAndTheMemory) {
  EXPECT_THAT(commands_for({.link_mbit = 100, .memory_kib = 16 << 20}),
              Not(testing::ContainsRegex("max-buffers|al-extents")));
  EXPECT_THAT(commands_for({.link_mbit = 25000, .memory_kib = 64 << 20}),
              HasSubstr("--max-buffers=65536 --max-epoch-size=20000"));
  EXPECT_THAT(commands_for({.memory_kib = 1 << 20}), HasSubstr("--max-buffers=16384 "));
}

TEST(Tuning, KeepsASettingOfTheUser_AndThoseThatWorkWithIt) {
  for (const char* file : {"c-max-rate 50M;", "c-min-rate 21M;", "disk{c-plan-ahead\t0;}"}) {
    EXPECT_TRUE(has_own_rates(file)) << file;
    EXPECT_THAT(commands_for(kServer, file), Not(HasSubstr("--c-"))) << file;
    EXPECT_THAT(commands_for(kServer, file), HasSubstr("--max-buffers")) << file;
  }
  EXPECT_THAT(commands_for(kServer, "max-epoch-size 4000;"), Not(HasSubstr("net-options")));
  EXPECT_THAT(commands_for(kServer, "al-extents 1237;"), Not(HasSubstr("al-extents")));
}

TEST(Tuning, TrustsADiscard_OnlyOnAThinVolume) {
  EXPECT_THAT(commands_for({.discards = Discards::kUnknown, .largest_discard = 1 << 30}),
              Not(HasSubstr("discard")));
  EXPECT_THAT(commands_for({.discards = Discards::kTested, .largest_discard = 1 << 30}),
              HasSubstr("--discard-zeroes-if-aligned=no --rs-discard-granularity=262144\n"));
  EXPECT_THAT(commands_for({.discards = Discards::kThinVolume, .largest_discard = 1 << 30}),
              HasSubstr("--discard-zeroes-if-aligned=yes --rs-discard-granularity=262144\n"));
  EXPECT_THAT(commands_for({.discards = Discards::kThinVolume, .largest_discard = 1 << 30},
                           "discard-zeroes-if-aligned no;"),
              Not(HasSubstr("discard")));
}

TEST(Tuning, AsksForNoGranularity_IfDrbdWouldTurnItOff) {
  EXPECT_THAT(commands_for({.discards = Discards::kThinVolume, .largest_discard = 16ULL << 30U}),
              Not(HasSubstr("discard")));
}

TEST(Tuning, RunsNothing_IfTheSettingsAreInEffectOrHaveNoPlace) {
  Hardware hardware = kServer;
  hardware.discards = Discards::kTested;
  hardware.largest_discard = 32768;
  EXPECT_EQ(commands_for(hardware, "",
                         "c-fill-target 0s; c-delay-target 1; c-plan-ahead 5; resync-rate 10240k; "
                         "c-min-rate 0k; c-max-rate 9k; al-extents 6433; max-buffers 11474; "
                         "max-epoch-size 11474; discard-zeroes-if-aligned no; "
                         "rs-discard-granularity 32768;"),
            "");
  EXPECT_EQ(commands_for(hardware, "", "_this_host { volume 0 { device minor 3; } }"), "");
}

TEST(Tuning, FindsThePeersAddress) {
  EXPECT_EQ(shown_peer_address(kShown), "fd00::2");
  EXPECT_EQ(shown_peer_address("_remote_host { address ipv4 192.0.2.2:7789; }"), "192.0.2.2");
  EXPECT_EQ(shown_peer_address(""), "");
}

TEST(ThinVolume, MustNotUncoverOldData) {
  EXPECT_EQ(thin_pool_in("0 409600 thin 254:0 7\n"), "254:0");
  EXPECT_EQ(thin_pool_in("0 409600 thin 254:0 7 8:16\n"), "");
  EXPECT_EQ(thin_pool_in("0 409600 linear 254:0 0\n"), "");
  EXPECT_TRUE(clears_new_blocks("0 409600 thin-pool 7:0 7:1 128 0 0 \n"));
  EXPECT_FALSE(clears_new_blocks("0 409600 thin-pool 7:0 7:1 128 0 1 skip_block_zeroing \n"));
  EXPECT_FALSE(clears_new_blocks(""));
}

}  // namespace
}  // namespace systole::mirror
