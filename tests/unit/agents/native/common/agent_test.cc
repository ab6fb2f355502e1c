#include "agents/native/common/agent.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

#include "agents/native/common/metadata.h"

namespace systole::native {
namespace {

using testing::HasSubstr;

constexpr std::array kParameters = {
    Parameter{.name = "name", .required = true, .summary = "A <name>"},
    Parameter{.name = "port", .type = Type::kInteger, .default_value = "80", .maximum = 65535},
    Parameter{.name = "quiet", .type = Type::kBoolean, .default_value = "true"},
    Parameter{.name = "wait", .type = Type::kDuration, .default_value = "2s", .maximum = 60'000},
    Parameter{.name = "mode", .type = Type::kSelect, .default_value = "a", .choices = "a b"}};

Outcome succeed(const Call& /*call*/) {
  return {};
}
Outcome lack_a_module(const Call& /*call*/) {
  return {Exit::kInstalled, "no module"};
}

constexpr std::array kActions = {
    Action{"start", succeed}, Action{"stop", succeed},
    Action{.name = "monitor", .run = lack_a_module, .interval = "10s"}};
constexpr Agent kAgent = {"sample", "A sample", "", kParameters, kActions};

Call call_of(const std::string& action, const Environment& parameters) {
  Environment environment;
  for (const auto& [name, value] : parameters) environment["OCF_RESKEY_" + name] = value;
  return {kParameters, action, environment};
}

TEST(NativeAgent, ReadsTypedValuesAndDefaults) {
  const Call call = call_of("start", {{"quiet", "No"}, {"wait", "250ms"}, {"mode", ""}});
  EXPECT_EQ(call.integer("port"), 80);
  EXPECT_FALSE(call.flag("quiet"));
  EXPECT_EQ(call.duration("wait").count(), 250);
  EXPECT_EQ(call.text("mode"), "a");
  EXPECT_FALSE(call.is_set("mode"));
}

TEST(NativeAgent, StartNamesTheParameterAndStopRuns_InvalidValue) {
  const std::vector<std::pair<std::string, std::string>> values = {
      {"name", ""},      {"port", "65536"}, {"port", "-1"},   {"port", "8o"},
      {"quiet", "sure"}, {"wait", "1m30"},  {"wait", "2min"}, {"wait", "99999999999999999999"},
      {"mode", "a b"}};
  for (const auto& [name, value] : values) {
    Environment parameters = {{"name", "x"}};
    parameters[name] = value;
    const Outcome outcome = dispatch(kAgent, call_of("start", parameters));
    EXPECT_EQ(outcome.exit, Exit::kConfigured) << value;
    EXPECT_THAT(outcome.reason, HasSubstr("'" + name + "'"));
    EXPECT_TRUE(dispatch(kAgent, call_of("stop", parameters)).ok());
    EXPECT_EQ(call_of("stop", parameters).integer("port"), 80);
  }
}

TEST(NativeAgent, MonitorNeverReturnsAFatalCode) {
  const Outcome probe = dispatch(kAgent, call_of("monitor", {{"CRM_meta_interval", "0"}}));
  EXPECT_EQ(probe.exit, Exit::kNotRunning);
  const Outcome recurring = dispatch(kAgent, call_of("monitor", {{"CRM_meta_interval", "10000"}}));
  EXPECT_EQ(recurring.exit, Exit::kGeneric);
  EXPECT_EQ(recurring.reason, "no module");
}

TEST(NativeAgent, ReportsUnknownActionsAndParameters) {
  const Call call = call_of("promote", {{"prot", "1"}, {"CRM_meta_timeout", "1"}, {"port", "1"}});
  EXPECT_EQ(dispatch(kAgent, call).exit, Exit::kUnimplemented);
  EXPECT_THAT(call.unknown_parameters(), testing::ElementsAre("prot"));
}

TEST(NativeAgent, MetadataComesFromTheTables) {
  const std::string xml = metadata_of(kAgent);
  EXPECT_THAT(xml, HasSubstr(R"(<parameter name="name" required="1">)"));
  EXPECT_THAT(xml, HasSubstr("A &lt;name&gt;"));
  EXPECT_THAT(xml, HasSubstr(R"(<option value="b"/>)"));
  EXPECT_THAT(xml, HasSubstr(R"(<action name="monitor" timeout="20s" interval="10s"/>)"));
}

}  // namespace
}  // namespace systole::native
