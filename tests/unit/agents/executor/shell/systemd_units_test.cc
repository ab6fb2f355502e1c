#include "agents/executor/shell/systemd_units.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <optional>

#include "lib/process/file.h"
#include "tests/unit/agents/executor/shell/fake_systemd.h"

namespace systole::executor {
namespace {

using namespace std::chrono_literals;
using model::ExecutionStatus;
using model::ExitCode;
using testing::ElementsAre;
using testing::HasSubstr;

class SystemdUnitsTest : public testing::Test {
 protected:
  SystemdUnitsTest()
      : systemd_(loop_),
        folder_(testing::TempDir() + "systemd_units_test." + std::to_string(getpid())),
        units_(loop_, {.open = [this] { return systemd_.open(); },
                       .bus_name = "",
                       .drop_in_folder = folder_,
                       .permit_folders = {folder_}}) {
    systemd_.units["web.service"] = {};
  }
  ~SystemdUnitsTest() override { std::filesystem::remove_all(folder_); }

  void begin(const std::string& action, Milliseconds timeout = 5s,
             const std::string& type = "web") {
    result_.reset();
    units_.run({"systemd", "", type}, {.resource = "r", .action = action, .timeout = timeout},
               [this](AgentResult result) { result_ = std::move(result); });
    EXPECT_FALSE(result_.has_value()) << "never from within";
  }
  AgentResult wait() {
    EXPECT_TRUE(loop_.run_until([this] { return result_.has_value(); }, 10s));
    return result_.value_or(AgentResult{});
  }
  AgentResult run(const std::string& action) {
    begin(action);
    return wait();
  }
  std::string drop_in() const { return folder_ + "/web.service.d/50-pacemaker.conf"; }

  daemon::EventLoop loop_;
  FakeSystemd systemd_;
  std::string folder_;
  SystemdUnits units_;
  std::optional<AgentResult> result_;
};

TEST_F(SystemdUnitsTest, StartEndsWithItsJob_AndSystemdNoLongerRestartsTheUnit) {
  EXPECT_EQ(run("start").code, ExitCode::kOk);
  EXPECT_THAT(systemd_.calls,
              ElementsAre("Subscribe", "LoadUnit web.service", "Reload", "StartUnit web.service"));
  EXPECT_TRUE(std::filesystem::exists(drop_in()));
  EXPECT_EQ(run("monitor").code, ExitCode::kOk);
}

TEST_F(SystemdUnitsTest, SystemdStillRestartsAWorkerThatEndsByDesign_ButNoFailedOne) {
  for (const std::string own : {"always", "on-success", "on-failure", "no"}) {
    systemd_.units["web.service"] = {.restart = own};
    EXPECT_EQ(run("start").code, ExitCode::kOk);
    const bool repeats = own == "always" || own == "on-success";
    EXPECT_THAT(process::read_file(drop_in()).value_or(""),
                HasSubstr(repeats ? "Restart=on-success\n" : "Restart=no\n"));
  }
}

TEST_F(SystemdUnitsTest, AnActiveUnitFails_WhenTheDaemonThatItHadHasEnded) {
  const auto monitored = [this](const std::string& type, const std::string& sub_state) {
    systemd_.units["web.service"] = {
        .active_state = "active", .type = type, .sub_state = sub_state};
    return run("monitor").code;
  };
  EXPECT_EQ(monitored("simple", "running"), ExitCode::kOk);
  EXPECT_EQ(monitored("simple", "exited"), ExitCode::kOk);
  EXPECT_EQ(monitored("forking", "exited"), ExitCode::kOk);
  EXPECT_EQ(monitored("forking", "running"), ExitCode::kOk);
  EXPECT_EQ(monitored("forking", "exited"), ExitCode::kGenericError);
  EXPECT_EQ(run("stop").code, ExitCode::kOk);
  EXPECT_EQ(monitored("forking", "exited"), ExitCode::kOk);
}

TEST_F(SystemdUnitsTest, StartNeedsNoReload_WhenSystemdHasReadTheDropIn) {
  systemd_.units["web.service"].description = "Cluster Controlled web";
  EXPECT_EQ(run("start").code, ExitCode::kOk);
  EXPECT_THAT(systemd_.calls,
              ElementsAre("Subscribe", "LoadUnit web.service", "StartUnit web.service"));
}

TEST_F(SystemdUnitsTest, StopTakesTheDropInBackFirst_ForItWouldWaitForTheClusterManager) {
  run("start");
  systemd_.calls.clear();
  EXPECT_EQ(run("stop").code, ExitCode::kOk);
  EXPECT_THAT(systemd_.calls,
              ElementsAre("LoadUnit web.service", "Reload", "StopUnit web.service"));
  EXPECT_FALSE(std::filesystem::exists(folder_ + "/web.service.d"));
  EXPECT_EQ(run("monitor").code, ExitCode::kNotRunning);
}

TEST_F(SystemdUnitsTest, StartKeepsTheUnitLoaded_UntilItEnds) {
  systemd_.job_result = "";
  begin("start");
  ASSERT_TRUE(loop_.run_until([this] { return systemd_.calls.size() == 4; }, 5s));
  EXPECT_EQ(systemd_.references, 1);
  systemd_.end_job("failed");
  wait();
  EXPECT_TRUE(loop_.run_until([this] { return systemd_.references == 0; }, 5s));
}

class ForgottenUnitTest : public SystemdUnitsTest {
 protected:
  ForgottenUnitTest() {
    systemd_.units["web.service"].description = "Cluster Controlled web";
    run("start");
    systemd_.calls.clear();
  }
  bool reloads_within(Milliseconds time) {
    return loop_.run_until(
        [this] { return !systemd_.calls.empty() && systemd_.calls.back() == "Reload"; }, time);
  }
};

TEST_F(ForgottenUnitTest, StopNeedsNoReload) {
  systemd_.units["web.service"].description_once_stopped = "A web server";
  EXPECT_EQ(run("stop").code, ExitCode::kOk);
  EXPECT_FALSE(std::filesystem::exists(drop_in()));
  EXPECT_FALSE(reloads_within(50ms));
  EXPECT_THAT(systemd_.calls, ElementsAre("LoadUnit web.service", "StopUnit web.service"));
}

TEST_F(ForgottenUnitTest, AReloadFollowsTheStop_WhenSystemdKeepsTheUnitAfterAll) {
  EXPECT_EQ(run("stop").code, ExitCode::kOk);
  EXPECT_TRUE(reloads_within(5s));
}

TEST_F(ForgottenUnitTest, AReloadFreesAStopJobThatWaitsForTheClusterManager) {
  systemd_.job_result = "";
  begin("stop");
  EXPECT_TRUE(reloads_within(4s));
  EXPECT_THAT(systemd_.calls,
              ElementsAre("LoadUnit web.service", "StopUnit web.service", "Reload"));
}

TEST_F(ForgottenUnitTest, AStopJobThatHasBegunCausesNoReload) {
  systemd_.job_result = "";
  systemd_.units["web.service"].active_state = "deactivating";
  begin("stop");
  EXPECT_FALSE(reloads_within(200ms));
}

TEST_F(SystemdUnitsTest, AJobThatFailsSaysHow) {
  systemd_.job_result = "failed";
  const AgentResult result = run("start");
  EXPECT_EQ(result.code, ExitCode::kGenericError);
  EXPECT_THAT(result.exit_reason, HasSubstr("web.service ended: failed"));
}

TEST_F(SystemdUnitsTest, OnlyACancelledJobIsInconclusive) {
  for (const std::string result : {"canceled", "failed"}) {
    systemd_.job_result = result;
    EXPECT_EQ(run("stop").inconclusive, result == "canceled");
  }
}

TEST_F(SystemdUnitsTest, StartAndStopWork_WhenSystemdRefusesToReload) {
  systemd_.refuses_reload = true;
  EXPECT_EQ(run("start").code, ExitCode::kOk);
  EXPECT_EQ(run("stop").code, ExitCode::kOk);
}

TEST_F(SystemdUnitsTest, MonitorAndStopWaitForAnotherJob_ButNotForEver) {
  for (const char* action : {"monitor", "stop"}) {
    systemd_.units["web.service"] = {.foreign_job = 7};
    begin(action, 60s);
    EXPECT_FALSE(loop_.run_until([this] { return result_.has_value(); }, 50ms));
    systemd_.units["web.service"] = {.active_state = "active"};
    EXPECT_EQ(wait().code, ExitCode::kOk);
  }
  systemd_.units["web.service"] = {.foreign_job = 7};
  EXPECT_EQ(run("stop").code, ExitCode::kOk);
}

TEST_F(SystemdUnitsTest, AJobThatIsDoneFails_WhenTheUnitIsNotAsWanted) {
  systemd_.job_result = "";
  const auto ending_as = [this](const std::string& action, const std::string& state) {
    systemd_.calls.clear();
    begin(action);
    loop_.run_until(
        [this] { return !systemd_.calls.empty() && systemd_.calls.back().starts_with("St"); }, 5s);
    systemd_.set_state("web.service", "activating");
    systemd_.end_job("done");
    EXPECT_FALSE(loop_.run_until([this] { return result_.has_value(); }, 20ms));
    systemd_.set_state("web.service", state);
    return wait();
  };
  EXPECT_EQ(ending_as("start", "inactive").exit_reason, "web.service is inactive after its start");
  EXPECT_EQ(ending_as("stop", "active").code, ExitCode::kGenericError);
  EXPECT_EQ(ending_as("stop", "failed").code, ExitCode::kOk);
}

TEST_F(SystemdUnitsTest, AServiceThatDoesNotTellWhenItIsReadyHasToLastAMoment) {
  systemd_.units["web.service"].type = "simple";
  EXPECT_EQ(run("start").code, ExitCode::kOk);
  begin("start");
  loop_.run_until([this] { return systemd_.calls.size() == 7; }, 5s);
  EXPECT_FALSE(loop_.run_until([this] { return result_.has_value(); }, 20ms));
  systemd_.set_state("web.service", "failed");
  EXPECT_EQ(wait().code, ExitCode::kGenericError);
}

TEST_F(SystemdUnitsTest, StopWaitsForRemainingProcesses) {
  for (const char* load_state : {"loaded", "not-found"}) {
    systemd_.units["web.service"] = {.load_state = load_state, .remaining_process = 42};
    begin("stop", 200ms);
    EXPECT_EQ(wait().status, ExecutionStatus::kTimedOut);
    begin("stop");
    EXPECT_FALSE(loop_.run_until([this] { return result_.has_value(); }, 50ms));
    systemd_.units["web.service"].remaining_process = 0;
    EXPECT_EQ(wait().code, ExitCode::kOk);
  }
}

TEST_F(SystemdUnitsTest, MonitorFails_WhenTheServiceOutlivesItsUnit) {
  const auto monitor = [this](const char* state, const char* kill_mode, std::uint32_t main) {
    systemd_.units["web.service"] = {.active_state = state,
                                     .kill_mode = kill_mode,
                                     .main_process = main,
                                     .remaining_process = 42};
    return run("monitor");
  };
  EXPECT_EQ(monitor("failed", "control-group", 41).exit_reason,
            "the unit is failed, but its process 42 still runs");
  EXPECT_EQ(monitor("inactive", "control-group", 41).code, ExitCode::kGenericError);
  for (const char* mode : {"process", "none"}) {
    SCOPED_TRACE(mode);
    EXPECT_EQ(monitor("inactive", mode, 42).code, ExitCode::kGenericError);
    EXPECT_EQ(monitor("failed", mode, 42).code, ExitCode::kGenericError);
    EXPECT_EQ(monitor("failed", mode, 0).code, ExitCode::kGenericError);
    EXPECT_EQ(monitor("failed", mode, 41).code, ExitCode::kNotRunning);
    EXPECT_EQ(monitor("inactive", mode, 0).code, ExitCode::kNotRunning);
  }
}

TEST_F(SystemdUnitsTest, ChildrenOfAUnitWithoutAFileDoNotCount_AfterACleanStop) {
  for (const char* load_state : {"masked", "not-found"}) {
    auto& unit = systemd_.units["web.service"];
    unit = {.load_state = load_state, .main_process = 41, .remaining_process = 42};
    EXPECT_EQ(run("monitor").code, ExitCode::kNotRunning);
    unit.active_state = "failed";
    EXPECT_EQ(run("monitor").code, ExitCode::kGenericError);
    unit = {.load_state = load_state, .main_process = 42, .remaining_process = 42};
    EXPECT_EQ(run("monitor").code, ExitCode::kGenericError);
  }
}

TEST_F(SystemdUnitsTest, AJobThatLastsTooLongTimesOut) {
  systemd_.job_result = "";
  begin("start", 50ms);
  EXPECT_EQ(wait().status, ExecutionStatus::kTimedOut);
  systemd_.end_job("done");
  loop_.run_until([] { return false; }, 20ms);
}

TEST_F(SystemdUnitsTest, AMonitorWaitsForAUnitOnItsWay) {
  systemd_.units["web.service"].active_state = "activating";
  begin("monitor");
  loop_.run_until([this] { return result_.has_value(); }, 50ms);
  EXPECT_FALSE(result_.has_value());
  systemd_.set_state("web.service", "failed");
  const AgentResult result = wait();
  EXPECT_EQ(result.code, ExitCode::kNotRunning);
  EXPECT_EQ(result.exit_reason, "the unit is failed");
}

TEST_F(SystemdUnitsTest, AUnitThatDoesNotExistIsNotInstalled_ButStopped) {
  systemd_.units["web.service"] = {.load_state = "not-found"};
  EXPECT_EQ(run("start").code, ExitCode::kNotInstalled);
  EXPECT_EQ(run("monitor").code, ExitCode::kNotRunning);
  EXPECT_EQ(run("stop").code, ExitCode::kOk);
  begin("start", 5s, "../etc");
  EXPECT_EQ(wait().code, ExitCode::kNotInstalled);
}

TEST_F(SystemdUnitsTest, AUnitIsStarted_WhoseFileCameAfterItsProbe) {
  systemd_.units["web.service"] = {.load_state = "not-found", .load_state_once_reloaded = "loaded"};
  EXPECT_EQ(run("monitor").code, ExitCode::kNotRunning);
  EXPECT_EQ(run("start").code, ExitCode::kOk);
}

TEST_F(SystemdUnitsTest, AUnitThatRunsIsThereAndIsStopped_WhateverBecameOfItsFile) {
  for (const char* load_state : {"masked", "not-found", "bad-setting"}) {
    SCOPED_TRACE(load_state);
    systemd_.units["web.service"] = {.load_state = load_state, .active_state = "active"};
    EXPECT_EQ(run("monitor").code, ExitCode::kOk);
    EXPECT_EQ(run("stop").code, ExitCode::kOk);
    EXPECT_EQ(systemd_.units["web.service"].active_state, "inactive");
    EXPECT_EQ(run("monitor").code, ExitCode::kNotRunning);
  }
}

TEST_F(SystemdUnitsTest, AUnitThatEndedByItselfIsStopped_WhenItsFileIsGone) {
  run("start");
  systemd_.units["web.service"] = {.load_state_once_reloaded = "not-found"};
  EXPECT_EQ(run("stop").code, ExitCode::kOk);
}

TEST_F(SystemdUnitsTest, WhatAUnitCannotDoIsNotSupported) {
  EXPECT_EQ(run("promote").status, ExecutionStatus::kNotSupported);
}

TEST_F(SystemdUnitsTest, OperationsOutlastThatSystemdExecutesItselfAnew) {
  for (const auto& [action, method] :
       {std::pair{"start", "StartUnit"}, {"monitor", "Get"}, {"stop", "Reload"}}) {
    systemd_.leaves_at = method;
    const AgentResult result = run(action);
    EXPECT_EQ(result.code, ExitCode::kOk) << action << ": " << result.exit_reason;
    EXPECT_EQ(systemd_.leaves_at, "");
  }
}

TEST_F(SystemdUnitsTest, OneJobEndsTheOperationsOfAllResourcesOfItsUnit) {
  systemd_.job_result = "";
  int stopped = 0;
  for (const char* type : {"web", "web.service"}) {
    units_.run({"systemd", "", type}, {.resource = type, .action = "stop"},
               [&](const AgentResult& result) { stopped += result.code == ExitCode::kOk ? 1 : 0; });
  }
  loop_.run_until([this] { return systemd_.calls.size() == 5; }, 5s);
  systemd_.end_job("done");
  EXPECT_TRUE(loop_.run_until([&] { return stopped == 2; }, 5s));
}

TEST_F(SystemdUnitsTest, ALostBusEndsWhatIsUnderWay) {
  systemd_.job_result = "";
  begin("start");
  loop_.run_until([this] { return systemd_.calls.size() == 4; }, 5s);
  systemd_.die();
  const AgentResult result = wait();
  EXPECT_EQ(result.status, ExecutionStatus::kError);
  EXPECT_THAT(result.exit_reason, HasSubstr("bus"));
}

/// A message bus of its own, with systemd's name taken by the fake.
class SystemdOnABus : public testing::Test {
 protected:
  void SetUp() override {
    if (access("/usr/bin/dbus-daemon", X_OK) != 0) GTEST_SKIP() << "there is no dbus-daemon";
    pid_ = fork();
    if (pid_ == 0) {
      const std::string address = "--address=" + address_;
      execl("/usr/bin/dbus-daemon", "dbus-daemon", "--session", "--nofork", "--nopidfile",
            address.c_str(), nullptr);
      _exit(127);
    }
    for (int i = 0; i < 1000 && access(socket_.c_str(), F_OK) != 0; ++i) usleep(10000);
    ASSERT_EQ(access(socket_.c_str(), F_OK), 0);
  }
  ~SystemdOnABus() override {
    if (pid_ <= 0) return;
    kill(pid_, SIGTERM);
    waitpid(pid_, nullptr, 0);
    std::filesystem::remove_all(folder_);
  }

  pid_t pid_ = 0;
  daemon::EventLoop loop_;
  const std::string socket_ = testing::TempDir() + "systemd_bus." + std::to_string(getpid());
  const std::string folder_ = socket_ + ".units";
  const std::string address_ = "unix:path=" + socket_;
};

TEST_F(SystemdOnABus, JobsAndStatesAreHeardOf) {
  FakeSystemd systemd(loop_, address_);
  systemd.units["web.service"] = {};
  SystemdUnits units(loop_, {.open = [this]() -> base::Result<BusHandle> {
                               return FakeSystemd::open_bus(address_);
                             },
                             .drop_in_folder = folder_,
                             .permit_folders = {folder_}});
  const auto run = [&](const std::string& action) {
    std::optional<AgentResult> result;
    units.run({"systemd", "", "web"}, {.resource = "r", .action = action, .timeout = 10s},
              [&](AgentResult answer) { result = std::move(answer); });
    EXPECT_TRUE(loop_.run_until([&] { return result.has_value(); }, 15s));
    return result.value_or(AgentResult{}).code;
  };
  EXPECT_EQ(run("monitor"), ExitCode::kNotRunning);
  EXPECT_EQ(run("start"), ExitCode::kOk);
  EXPECT_EQ(run("monitor"), ExitCode::kOk);
  EXPECT_EQ(run("stop"), ExitCode::kOk);
  EXPECT_EQ(run("monitor"), ExitCode::kNotRunning);
}

}  // namespace
}  // namespace systole::executor
