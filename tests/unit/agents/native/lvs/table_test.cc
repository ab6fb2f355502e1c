#include <gtest/gtest.h>

#include "agents/native/lvs/control/report.h"
#include "agents/native/lvs/table/drain_list.h"
#include "agents/native/lvs/table/reconcile.h"

namespace systole::lvs {
namespace {

using namespace std::chrono_literals;

Config pool(Parameters parameters) {
  parameters.emplace("service", "192.0.2.1:80");
  parameters.emplace("real_servers", "192.0.2.11");
  return *read_config(parameters);
}

TEST(LvsConfig, NamesTheWrongParameter) {
  const Parameters wrong = {{"service", "192.0.2.1"},    {"real_servers", "192.0.2.11 wieght=2"},
                            {"fallback", "192.0.2.9 '"}, {"persistent_netmask", "255.0.255.0"},
                            {"check_expect", "("},       {"check_send", "\\x1"},
                            {"check_command", "ping"},   {"check_status", "300-200"},
                            {"weight", "65536"},         {"sync_group", "192.0.2.1:1"}};
  for (const auto& [name, value] : wrong) {
    Parameters parameters = {{name, value}};
    parameters.emplace("service", "192.0.2.1:80");
    const auto config = read_config(parameters);
    ASSERT_FALSE(config) << name;
    EXPECT_TRUE(config.error().message.starts_with("Parameter '" + name + "'")) << name;
  }
}

TEST(LvsConfig, OptionsApplyToTheServerBeforeThem) {
  const Config config = pool({{"real_servers",
                               "192.0.2.11 weight=2 check=http check_expect='a, b' check=tcp "
                               "check_port=25, 192.0.2.12"}});
  const auto& servers = config.services[0].servers;
  ASSERT_EQ(servers.size(), 2);
  ASSERT_EQ(servers[0].checks.size(), 2);
  EXPECT_EQ(servers[0].destination.weight, 2);
  EXPECT_EQ(servers[0].checks[0].expect, "a, b");
  EXPECT_EQ(servers[0].checks[1].target.port, 25);
  EXPECT_EQ(servers[1].destination.weight, 1);
}

TEST(LvsReport, ListsTheServicesWithoutAWorkingRealServer) {
  const ServerReport down{.health = "down", .configured_weight = 1};
  const Report report{
      .services = {
          {"one up", "", {down, {.health = "up", .configured_weight = 1}}},
          {"unchecked", "", {{.health = "unchecked", .configured_weight = 1}}},
          {"just started", "", {{.health = "unknown", .configured_weight = 1}}},
          {"down", "", {down, {.health = "recovering", .configured_weight = 1}}},
          {"drained", "", {{.drained = true, .health = "up", .configured_weight = 1}}},
          {"no weight", "", {{.health = "up"}}},
          {"fallback", "", {down, {.is_fallback = true, .health = "up", .configured_weight = 1}}}}};
  EXPECT_EQ(unserved_services(report),
            (std::vector<std::string>{"down", "drained", "no weight", "fallback"}));
}

TEST(LvsHealth, ReturnsOnlyAfterTheReentryTime) {
  const Check check{.reentry = 180s, .fall = 2};
  const std::chrono::steady_clock::time_point start;
  Health health;
  const auto step = [&](Outcome outcome, std::chrono::seconds time) {
    health = after_verdict(health, check, {outcome}, start + time);
    return health.state;
  };
  EXPECT_EQ(step(Outcome::kPassed, 0s), HealthState::kUp);
  EXPECT_EQ(step(Outcome::kFailed, 1s), HealthState::kUp);
  EXPECT_EQ(step(Outcome::kInconclusive, 2s), HealthState::kUp);
  EXPECT_EQ(step(Outcome::kFailed, 3s), HealthState::kDown);
  EXPECT_EQ(step(Outcome::kPassed, 10s), HealthState::kRecovering);
  EXPECT_EQ(step(Outcome::kPassed, 189s), HealthState::kRecovering);
  EXPECT_EQ(step(Outcome::kPassed, 190s), HealthState::kUp);
}

TEST(LvsReconcile, KeepsAServerInUse_WhileItsHealthIsUnknown) {
  const VirtualService service = pool({}).services[0];
  const ipvs::Destination server = service.servers[0].destination;
  const Destinations current = {{server.endpoint, server}};
  EXPECT_TRUE(destination_changes(current, wanted_destinations(service, {}, current)).empty());
  EXPECT_TRUE(wanted_destinations(service, {}, {}).empty());
}

TEST(LvsDrainList, KeepsOtherPortsDrained_WhenOneIsRestored) {
  const Config config = pool({{"service", "192.0.2.1:80 192.0.2.1:443"}});
  EXPECT_EQ(format_drain_list(with_restored(*parse_drain_list("192.0.2.11"),
                                            *ipvs::parse_endpoint("192.0.2.11:80"), config)),
            "192.0.2.11:443");
}

TEST(LvsRecords, RoundTripAndRefuseOtherVersions) {
  const Report report = make_report("a\tb\\n\n", pool({{"drained", "192.0.2.11"}}), {}, {});
  EXPECT_TRUE(report_from(*decode_records(encode_records(to_records(report)))) == report);
  EXPECT_EQ(decode_records("systole-lvs 2\nend\n").error().code, base::Errc::kVersion);
  EXPECT_FALSE(decode_records("systole-lvs 1\nservice"));
}

}  // namespace
}  // namespace systole::lvs
