#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdio>
#include <fstream>

#include "crmd/facts/failed_fencings.h"
#include "tests/unit/crmd/tool_run.h"
#include "tests/unit/policy/cluster.h"

namespace systole::crmd::status_command {

cli::Command command();

namespace {

using policy::ToolRun;
using ::testing::HasSubstr;
using ::testing::StartsWith;

ToolRun status_of(const std::string& cib, const std::string& option = "--output-as=text") {
  const std::string path = testing::TempDir() + "/status_test.xml";
  std::ofstream(path) << cib;
  ToolRun result = policy::run_command(command(), {"-x", path, option});
  std::remove(path.c_str());
  return result;
}

policy::Cluster running_web() {
  return {.resources = policy::primitive("web"),
          .history_a = policy::history("web", policy::done("web", "start", 1))};
}

TEST(SystoleStatus, ExitsWithTheHealth) {
  policy::Cluster cluster = running_web();
  EXPECT_EQ(status_of(cluster.xml()).code, 0);
  cluster.quorate = false;
  EXPECT_EQ(status_of(cluster.xml()).code, 1);
  cluster.history_a.clear();
  EXPECT_EQ(status_of(cluster.xml()).code, 2);
  const ToolRun silent = status_of(cluster.xml(), "--output-as=none");
  EXPECT_EQ(silent.code, 2);
  EXPECT_EQ(silent.out, "");
}

TEST(SystoleStatus, NamesTheCommand_WhenTheClusterWaitsForAPerson) {
  policy::Cluster cluster = running_web();
  cluster.quorate = false;
  EXPECT_THAT(status_of(cluster.xml()).out, HasSubstr("run systole cluster unblock"));
  cluster = running_web();
  cluster.history_a = policy::history("web", policy::done("web", "stop", 2, 1));
  EXPECT_THAT(status_of(cluster.xml()).out, HasSubstr("by hand, then run systole cleanup web"));
  cluster = running_web();
  cluster.attributes_a = policy::nvpair("maintenance", "true");
  EXPECT_THAT(status_of(cluster.xml()).out, HasSubstr("run systole maintenance off a"));
}

TEST(SystoleStatus, PrintsOneJsonDocument) {
  const ToolRun result = status_of(running_web().xml(), "--output-as=json");
  EXPECT_THAT(result.out, StartsWith("{\n  \"version\": 1,"));
  EXPECT_THAT(result.out,
              HasSubstr("\"tickets\": [],\n  \"mirror_copies\": [],\n  \"services\": ["));
  EXPECT_THAT(result.out, testing::EndsWith("\n  ],\n  \"witness\": null\n}\n"));
}

TEST(SystoleStatus, ShowsStorageNotices) {
  std::string cib = running_web().xml();
  cib.insert(cib.find("in_ccm"), "cib-conflicts='/c-1 /c-2' cib-disk-error='disk full' ");
  const ToolRun result = status_of(cib);
  EXPECT_EQ(result.code, 1);
  EXPECT_THAT(result.out, HasSubstr("/c-1, /c-2"));
  EXPECT_THAT(result.out, HasSubstr("disk full"));
}

TEST(SystoleStatus, ShowsTheWarningsOfNodes) {
  policy::Cluster cluster = running_web();
  cluster.attributes_a =
      "<nvpair id='l' name='#systole-links' value='b,1,1700000000,later gone,0,1 b,x,1 ,,'/>"
      "<nvpair id='d' name='#systole-disk' value='/var/cib,64'/>"
      "<nvpair id='c' name='#systole-clocks' value='b,a,-1500'/>";
  const ToolRun result = status_of(cluster.xml());
  EXPECT_EQ(result.code, 1);
  EXPECT_THAT(result.out, HasSubstr("link 1 is down between a and b, since 2023-11-1"));
  EXPECT_THAT(result.out, testing::Not(HasSubstr("link 0")));
  EXPECT_THAT(result.out, HasSubstr("disk of a is nearly full: less than 64 MiB"));
  EXPECT_THAT(result.out, HasSubstr("clock of b is 1.5 s behind that of a"));
}

TEST(SystoleStatus, MasksSecretsInAttributesAndExitReasons) {
  policy::Cluster cluster = running_web();
  cluster.attributes_a = policy::nvpair("ipmi_password", "hunter2") +
                         policy::nvpair("url", "ftp://u:hunter2@host") +
                         policy::nvpair("master-token", "77");
  std::string failure = policy::done("web", "monitor", 2, 1, 0, 1000);
  failure.insert(failure.find("/>"), " exit-reason='no login with password=hunter2'");
  cluster.history_a = policy::history("web", policy::done("web", "start", 1) + failure);
  for (const char* format : {"--output-as=text", "--output-as=json"}) {
    const std::string out = status_of(cluster.xml(), format).out;
    EXPECT_THAT(out, HasSubstr("password=****"));
    EXPECT_THAT(out, testing::Not(HasSubstr("hunter2")));
  }
  EXPECT_THAT(status_of(cluster.xml(), "--output-as=json").out, HasSubstr("\"77\""));
}

TEST(FailedFencings, AreTheLatestFinishedAttemptOfEachNode) {
  const auto attempt = [](const char* target, const char* action, int state, std::int64_t date) {
    return client::FenceEvent{.target = target,
                              .action = action,
                              .state = state,
                              .date = date,
                              .result = {.reason = "passwd=x is wrong"}};
  };
  const facts::FailedFencings failures = facts::failed_fencings_in(
      {attempt("a", "off", 1, 30), attempt("a", "on", 2, 25), attempt("a", "off", 4, 20),
       attempt("a", "off", 2, 10), attempt("b", "reboot", 2, 20), attempt("b", "off", 4, 10)});
  ASSERT_EQ(failures.size(), 1U);
  EXPECT_EQ(failures[0].node, "a");
  EXPECT_EQ(failures[0].reason, "passwd=**** is wrong");
}

TEST(SystoleStatus, NeverReportsAnErrorAsAHealth) {
  const std::string cib = running_web().xml();
  EXPECT_EQ(status_of(cib, "--no-such-option").code, 64);
  EXPECT_EQ(status_of(cib, "--output-as=xml").code, 64);
  EXPECT_EQ(status_of(cib, "web").code, 64);
  EXPECT_EQ(status_of(cib, "--set-datetime=soon").code, 64);
  EXPECT_EQ(status_of("").code, 65);
  EXPECT_EQ(status_of("<cib").code, 65);
  EXPECT_EQ(status_of("<cib a='\xff'/>").code, 65);
  EXPECT_EQ(status_of("<html/>").code, 65);
  EXPECT_EQ(policy::run_command(command(), {"-x", "/no/such/file"}).code, 105);
  EXPECT_EQ(policy::run_command(command(), {"-x", testing::TempDir()}).code, 105);
  EXPECT_EQ(status_of(policy::Cluster{.quorate = false}.xml(), "--output-to=/dev/full").code, 74);
}

TEST(SystoleStatus, PrintsAnErrorAsText_AlsoForJson) {
  const ToolRun result = status_of("<cib", "--output-as=json");
  EXPECT_EQ(result.out, "");
  EXPECT_THAT(result.err, StartsWith("systole status: "));
}

}  // namespace
}  // namespace systole::crmd::status_command
