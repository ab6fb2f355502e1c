#include <gmock/gmock.h>

#include "crmd/admin/cli/cluster/new_conf.h"
#include "crmd/admin/cli/fence/ipmi.h"
#include "crmd/admin/cli/fence/request.h"
#include "crmd/admin/machines/protocol.h"
#include "crmd/admin/machines/timeouts.h"
#include "lib/corosync_conf/parse.h"
#include "lib/text/fence_error.h"

namespace systole::crmd {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

TEST(NewCluster, HasTimeoutsWithinCorosyncsLimits) {
  for (const base::Milliseconds tolerance : {1000ms, 3000ms, 4321ms, 120'000ms}) {
    std::vector<std::string> words = {"a=192.0.2.1", "b=192.0.2.2"};
    const auto two =
        corosync_conf::parse(cluster_command::make_conf({"", words, "", tolerance})->text());
    EXPECT_TRUE(two->two_node);
    EXPECT_EQ(machines::tolerance_of(*two), tolerance);
    EXPECT_GT(two->consensus, 2 * machines::derive_timeouts(tolerance, *two).ping_interval);
    words.emplace_back("c=192.0.2.3");
    const auto three =
        corosync_conf::parse(cluster_command::make_conf({"", words, "", tolerance})->text());
    EXPECT_FALSE(three->two_node);
    EXPECT_EQ(machines::tolerance_of(*three), tolerance);
    EXPECT_GE(5 * three->consensus, 6 * three->token);
  }
}

/// The knet_ping_timeout of each link.
std::vector<std::string> ping_timeouts(machines::ConfSection& conf) {
  std::vector<std::string> found;
  for (const machines::ConfSection* link : conf.section("totem").sections("interface"))
    found.emplace_back(link->value("knet_ping_timeout"));
  return found;
}

TEST(NewCluster, KeepsItsOnlyLinkThroughAToleratedSilence) {
  auto conf = cluster_command::make_conf({"", {"a=192.0.2.1", "b=192.0.2.2"}, "", 1s});
  EXPECT_THAT(ping_timeouts(*conf), testing::ElementsAre("1400"));
}

TEST(NewCluster, GivesUpAllLinksEarly_ExceptTheOneThatKnetUsesLast) {
  auto conf = cluster_command::make_conf(
      {"", {"a=192.0.2.1,203.0.113.1", "b=192.0.2.2,203.0.113.2"}, "", 3s});
  EXPECT_THAT(ping_timeouts(*conf), testing::ElementsAre("1000", "3000"));
  conf->section("totem").sections("interface").back()->set("knet_link_priority", "5");
  ASSERT_TRUE(machines::set_timeouts(*conf, 3s).ok());
  EXPECT_THAT(ping_timeouts(*conf), testing::ElementsAre("3000", "1000"));
  conf->section("totem").set("link_mode", "rr");
  ASSERT_TRUE(machines::set_timeouts(*conf, 3s).ok());
  EXPECT_THAT(ping_timeouts(*conf), testing::ElementsAre("1000", "1000"));
}

TEST(NewCluster, LetsTheIdleTokenRestEarly) {
  auto conf = cluster_command::make_conf({"", {"a=192.0.2.1", "b=192.0.2.2"}, "", 3s});
  EXPECT_EQ(conf->section("totem").value("seqno_unchanged_const"), "2");
}

TEST(NewCluster, RefusesNodesThatDoNotFit) {
  for (const char* word :
       {"A=192.0.2.2", "b=192.0.2.1", "b=2001:db8::1", "b=192.0.2.2,10.0.0.2", "b",
        "b=", "-b=192.0.2.2", "b;x=192.0.2.2", "b=10.1", "b=127.0.0.1", "b=host"}) {
    EXPECT_FALSE(cluster_command::make_conf({"", {"a=192.0.2.1", word}, "", 3s}).ok()) << word;
  }
}

TEST(ConfSection, KeepsTheLinesThatItDoesNotEdit) {
  const std::string before =
      "nodelist {\nnode {\nring0_addr: a\n}\n}\n# mine\r\ntotem {\r\n\ttoken: 5\r\n";
  const std::string after = "\t# why\r\n}\r\n";
  auto conf = machines::ConfSection::read(before + after);
  conf->section("totem").set("consensus", "7");
  EXPECT_EQ(conf->text(), before + "\tconsensus: 7\n" + after);
  EXPECT_FALSE(machines::ConfSection::read("}\n").ok());
}

TEST(NodeProtocol, CarriesAnyBytes) {
  const machines::Message message = {"ok", "", "a", "ab", "abc", std::string("\0\n\x1e\xff -", 6)};
  const std::string line = machines::encode(message);
  EXPECT_THAT(line, ::testing::StartsWith("\036b2s= - YQ== YWI= YWJj "));
  EXPECT_EQ(*machines::decode(line.substr(1, line.size() - 2)), message);
  EXPECT_FALSE(machines::decode("b2s= Y!==").ok());
}

TEST(FenceRequest, TakesAValueAsTheAddressOrThePlug_AndNoPassword) {
  const ocf::Metadata metadata{.parameters = {{"ip"}, {"plug"}, {"password"}}};
  const auto plan = [&](const std::vector<std::string>& words) {
    return fence_command::plan_devices("fence_x", metadata, words, {"a", "b"});
  };
  EXPECT_EQ(plan({"a=192.0.2.1"})->front().parameters.at("ip"), "192.0.2.1");
  EXPECT_EQ(plan({"a=3", "ip=192.0.2.9"})->front().parameters.at("plug"), "3");
  EXPECT_THAT(plan({"password=hidden"}).error().message, ::testing::Not(HasSubstr("hidden")));
  EXPECT_EQ(*fence_command::password_in("\xEF\xBB\xBFp w\r\n"), "p w");
  EXPECT_FALSE(fence_command::password_in("one\naction=off\n").ok());
}

TEST(FenceAgentError, KeepsTheCauses_WithoutNoiseOrSecrets) {
  using text::fence_error;
  EXPECT_EQ(fence_error("2026-01-31 12:00:00,123 ERROR: Failed: You have to set login name\n\n"
                        "2026-01-31 12:00:00,124 ERROR: Failed: You have to set login name\n"
                        "tool -A md5 -P s3cr3t ERROR: refused\n"
                        "2026-01-31 12:00:00,125 ERROR: Please use '-h' for usage\n",
                        {{"password", "s3cr3t"}, {"auth", "md5"}}),
            "Failed: You have to set login name; tool -A md5 -P **** ERROR: refused");
  EXPECT_EQ(fence_error("Traceback (most recent call last):\n  File x\nOSError: no route\n", {}),
            "OSError: no route");
  EXPECT_EQ(fence_error("/usr/sbin/fence_ipmilan:5: DeprecationWarning: 'pipes' is deprecated\n"
                        "  from pipes import quote\nFailed: no route\n",
                        {}),
            "Failed: no route");
  EXPECT_EQ(fence_error("WARNING:root:Parse error: Ignoring unknown option 'nodeid=1'\n",
                        {{"username", "a"}}),
            "check the address, the user and the password");
}

TEST(IpmiProtocols, NameTheCipher_OnlyIfThatMakesASlowDeviceQuick) {
  using change::Parameters;
  const ocf::Metadata metadata{.parameters = {{"lanplus"}, {"cipher"}}};
  const auto chosen = [&](Parameters parameters, const std::map<Parameters, int>& seconds) {
    const auto ask = [&](const Parameters& tried) -> base::Result<base::Milliseconds> {
      if (!seconds.contains(tried)) return {base::Errc::kNoDevice, "no answer"};
      return base::Milliseconds(1000 * seconds.at(tried));
    };
    EXPECT_TRUE(fence_command::IpmiProtocols().choose(parameters, metadata, ask).ok());
    return parameters;
  };
  const Parameters plain = {{"lanplus", "1"}};
  const Parameters named = {{"lanplus", "1"}, {"cipher", "3"}};
  const Parameters own = {{"lanplus", "1"}, {"cipher", "17"}};
  EXPECT_EQ(chosen({}, {{plain, 1}, {named, 0}}), plain);
  EXPECT_EQ(chosen({}, {{plain, 14}, {named, 1}}), named);
  EXPECT_EQ(chosen({}, {{plain, 14}, {named, 13}}), plain);
  EXPECT_EQ(chosen({}, {{Parameters(), 1}}), Parameters());
  EXPECT_EQ(chosen(own, {{own, 14}, {named, 1}}), own);
}

}  // namespace
}  // namespace systole::crmd
