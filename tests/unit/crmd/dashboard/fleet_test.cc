#include <gmock/gmock.h>

#include "crmd/dashboard/fleet/fleet_file.h"
#include "crmd/dashboard/fleet/summary.h"

namespace systole::crmd::dashboard {
namespace {

using namespace std::chrono_literals;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

base::Result<std::vector<Member>> parse(const std::string& text) {
  const auto read = [](const std::string& path) -> base::Result<std::string> {
    if (path == "token") return std::string("\xEF\xBB\xBFsecret-of-a-file-00\r\n");
    return {base::Errc::kNoSuchFile, "cannot read " + path};
  };
  return parse_fleet(text, {read});
}

TEST(FleetFile, JoinsTheDashboardsOfOneCluster_WhateverTheLineEnds) {
  const auto members = parse(
      "\xEF\xBB\xBFsystole-fleet 1\r\n# two nodes\rshop\thttps://a:9664 token-file=token # "
      "first\n\n"
      "mail http://127.0.0.1:1/mail/?token=secret-in-the-url\nshop https://[::2]/ "
      "token-file=token");
  ASSERT_TRUE(members.ok()) << members.error().message;
  ASSERT_EQ(members->size(), 2U);
  EXPECT_EQ(members->front().endpoints.size(), 2U);
  EXPECT_EQ(members->front().endpoints.front().url, "https://a:9664/");
  EXPECT_EQ(members->front().endpoints.front().token, "secret-of-a-file-00");
  EXPECT_EQ(members->back().endpoints.front().url, "http://127.0.0.1:1/mail/");
  EXPECT_EQ(members->back().endpoints.front().token, "secret-in-the-url");
}

TEST(FleetFile, NamesTheWrongLine_ButNoToken) {
  for (const std::string line :
       {"a", "a https://a/", "a https:// token-file=token", "a a:9664 token-file=token",
        "a javascript://a/ token-file=token", "a http://a/ token-file=token",
        "a http://127.0.0.1.example/ token-file=token", "a https://a/ secret-without-a-name",
        "a https://a/ token=secret", "a https://a/ token-file=none",
        "a https://a/?token=secret-in-the-url token-file=token",
        "a https://a/ token-file=token certificate=token", "a https://a:96x4/ token-file=token",
        "systole-fleet 2"}) {
    const auto members = parse("\n" + line);
    ASSERT_FALSE(members.ok()) << line;
    EXPECT_THAT(members.error().message, ::testing::StartsWith("line 2: "));
    EXPECT_THAT(members.error().message, Not(HasSubstr("secret")));
  }
  EXPECT_FALSE(parse("# nothing\n").ok());
}

TEST(FleetSummary, SurvivesAnyAnswer) {
  const std::string deep = std::string(200000, '[') + std::string(200000, ']');
  for (const std::string& answer :
       {std::string(), std::string("<html>"), std::string("[1]"), R"({"a":)" + deep + R"(,"b":1})",
        std::string(R"({"health":7,"incidents":{},"single_points_of_failure":"1","error":[]})")}) {
    EXPECT_FALSE(summarize_status(answer).ok());
    EXPECT_FALSE(single_points_in(answer) || last_incident_in(answer));
    EXPECT_EQ(error_in(answer), "");
  }
  EXPECT_EQ(summarize_status(R"({"health":"down","nodes":[1,{"state":"online"}]})")->nodes_online,
            1U);
}

EndpointState answering(const std::string& health, std::chrono::seconds age, bool quorate = true) {
  return {health + "-url", StatusSummary{health, "", quorate},
          EndpointState::Clock::time_point(1h - age), ""};
}

std::string json_of(const std::vector<MemberState>& members) {
  return fleet_json(members, EndpointState::Clock::time_point(1h));
}

TEST(FleetSummary, CallsAnOldAnswerUnknown_AndPutsTheWorstFirst) {
  EndpointState fragile = answering("healthy", 0s);
  fragile.single_points = 2;
  EXPECT_THAT(json_of({{"fine", {answering("healthy", 0s)}},
                       {"fragile", {fragile}},
                       {"silent", {answering("healthy", 99s), answering("healthy", 16s)}},
                       {"broken", {answering("down", 0s)}}}),
              ContainsRegex("broken.*silent.*unknown.*\"age_seconds\": 16.*fragile.*fine"));
}

TEST(FleetSummary, PrefersANodeWithQuorum_ButNeverASilentOne) {
  const EndpointState cut_off = answering("down", 0s, false);
  EXPECT_THAT(json_of({{"a", {cut_off, answering("degraded", 2s)}}}),
              HasSubstr(R"("url": "degraded-url")"));
  EXPECT_THAT(json_of({{"a", {answering("healthy", 16s), cut_off}}}),
              ContainsRegex(R"("url": "down-url".*healthy-url: it does not answer)"));
}

TEST(FleetSummary, NamesADashboardOfAnotherCluster) {
  const EndpointState other{"b-url", StatusSummary{"down", "b"},
                            EndpointState::Clock::time_point(1h), ""};
  EXPECT_THAT(json_of({{"a", {answering("healthy", 0s), other}}}),
              HasSubstr("b-url: it belongs to another cluster"));
}

}  // namespace
}  // namespace systole::crmd::dashboard
