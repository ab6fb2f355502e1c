#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>

#include "agents/executor/shell/paused_checks.h"
#include "agents/executor/shell/systemd_units.h"
#include "lib/process/marker.h"
#include "lib/process/process_group.h"
#include "lib/process/unique_fd.h"
#include "tests/unit/agents/executor/shell/fake_systemd.h"

namespace systole::executor {
namespace {

using namespace std::chrono_literals;
using model::ExitCode;

class PauseTest : public testing::Test {
 protected:
  static constexpr std::uint32_t kJob = 7;

  PauseTest()
      : systemd_(loop_), folder_(testing::TempDir() + "pauses_test." + std::to_string(getpid())) {
    std::filesystem::create_directories(folder_);
    systemd_.units["web.service"].active_state = "active";
  }
  ~PauseTest() override { std::filesystem::remove_all(folder_); }

  void begin(Milliseconds grace, bool has_controller = true, Milliseconds longest = 1h) {
    units_ = std::make_unique<SystemdUnits>(
        loop_,
        SystemdSettings{.open = [this] { return systemd_.open(); },
                        .bus_name = "",
                        .drop_in_folder = folder_,
                        .permit_folders = {folder_},
                        .pauses = {.folder = folder_ + "/pauses",
                                   .maintenance_permits = has_controller ? folder_ + "/crm" : "",
                                   .wants_folder = folder_ + "/wants",
                                   .package_locks = {folder_ + "/lock"},
                                   .grace = grace,
                                   .longest = longest,
                                   .stop_program = "stopper",
                                   .review_interval = 1ms}});
    units_->set_unit_down_handler([this](const std::string&) { ++reports_; });
    ASSERT_EQ(run(), ExitCode::kOk);
  }
  /// The executor has handled all earlier signals when this returns.
  ExitCode run(const std::string& action = "monitor") {
    std::optional<AgentResult> result;
    units_->run({"systemd", "", "web"},
                {.resource = "r",
                 .action = action,
                 .interval = action == "monitor" ? 10s : 0s,
                 .timeout = 5s},
                [&](AgentResult ended) { result = std::move(ended); });
    EXPECT_TRUE(loop_.run_until([&] { return result.has_value(); }, 10s));
    return result.value_or(AgentResult{}).code;
  }
  void stop_on_request() {
    systemd_.set_state("web.service", "deactivating", kJob);
    systemd_.set_state("web.service", "inactive", kJob);
  }
  /// Returns how often the cluster has started the unit.
  std::ptrdiff_t starts() {
    run("status");
    return std::ranges::count(systemd_.calls, "StartUnit web.service");
  }
  /// Unlike dpkg's kind of lock, this one is visible to its own process.
  process::UniqueFd lock_packages() const {
    process::UniqueFd file(open((folder_ + "/lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    struct flock lock = {};
    lock.l_type = F_WRLCK;
    EXPECT_EQ(fcntl(file.get(), F_OFD_SETLK, &lock), 0);
    return file;
  }
  bool is_marked() const {
    const bool has_marker = std::filesystem::exists(folder_ + "/pauses/web.service");
    EXPECT_EQ(std::filesystem::is_symlink(folder_ + "/wants/web.service"), has_marker);
    return has_marker;
  }

  daemon::EventLoop loop_;
  FakeSystemd systemd_;
  std::string folder_;
  std::unique_ptr<SystemdUnits> units_;
  int reports_ = 0;
};

TEST_F(PauseTest, ARequestedStopIsNoFailure_AndACrashAfterItIsReportedAtOnce) {
  begin(1h);
  stop_on_request();
  EXPECT_EQ(run(), ExitCode::kOk);
  EXPECT_TRUE(is_marked());
  systemd_.set_state("web.service", "activating", kJob);
  EXPECT_EQ(run(), ExitCode::kOk);
  systemd_.set_state("web.service", "active", kJob);
  EXPECT_EQ(starts(), 0);
  EXPECT_EQ(reports_, 0);
  EXPECT_FALSE(is_marked());
  systemd_.set_state("web.service", "failed");
  EXPECT_EQ(run(), ExitCode::kNotRunning);
  EXPECT_EQ(reports_, 1);
}

TEST_F(PauseTest, AnEndWithoutAJobIsAFailure_EvenIfItIsClean) {
  begin(1h);
  systemd_.set_state("web.service", "deactivating");
  systemd_.set_state("web.service", "inactive");
  EXPECT_EQ(run(), ExitCode::kNotRunning);
  EXPECT_EQ(reports_, 1);
}

TEST_F(PauseTest, ACrashDuringAReloadIsAFailure) {
  begin(1h);
  systemd_.set_state("web.service", "reloading", kJob);
  systemd_.set_state("web.service", "failed", kJob);
  EXPECT_EQ(run(), ExitCode::kNotRunning);
}

TEST_F(PauseTest, ARestartThatFailsIsAFailure) {
  begin(1h);
  stop_on_request();
  systemd_.set_state("web.service", "activating", kJob);
  systemd_.set_state("web.service", "failed", kJob);
  EXPECT_EQ(run(), ExitCode::kNotRunning);
  EXPECT_EQ(reports_, 1);
}

TEST_F(PauseTest, TheUnitStartsAgain_WhenThePackageManagerHasFinished) {
  begin(0ms);
  process::UniqueFd lock = lock_packages();
  stop_on_request();
  EXPECT_EQ(run(), ExitCode::kOk);
  EXPECT_EQ(starts(), 0);
  lock = process::UniqueFd();
  EXPECT_TRUE(loop_.run_until([this] { return reports_ == 1; }, 10s));
  EXPECT_EQ(run(), ExitCode::kOk);
  EXPECT_EQ(starts(), 1);
}

TEST_F(PauseTest, TheUnitStaysStopped_UntilTheScriptThatStoppedItHasEnded) {
  begin(0ms, true, 0ms);
  std::filesystem::create_symlink("/bin/sh", folder_ + "/stopper");
  // Each read waits for this test.
  const std::string command =
      "exec setsid sh -c '" + folder_ + "/stopper -c \"read line\" stop web; read line'";
  // NOLINTNEXTLINE(bugprone-command-processor): the shell is the subject of this test.
  FILE* script = popen(command.c_str(), "w");
  const auto is_stopping = [] { return !process::processes_named("stopper").empty(); };
  while (!is_stopping()) usleep(1000);
  stop_on_request();
  EXPECT_EQ(run(), ExitCode::kOk);
  ASSERT_EQ(write(fileno(script), "\n", 1), 1);
  while (is_stopping()) usleep(1000);
  EXPECT_EQ(run(), ExitCode::kOk);
  EXPECT_EQ(starts(), 0);
  pclose(script);
  EXPECT_EQ(run(), ExitCode::kOk);
  EXPECT_EQ(starts(), 1);
}

TEST_F(PauseTest, APackageManagerThatHangsDoesNotKeepTheUnitStopped) {
  begin(1h, true, 0ms);
  const process::UniqueFd lock = lock_packages();
  stop_on_request();
  EXPECT_EQ(run(), ExitCode::kOk);
  EXPECT_EQ(starts(), 1);
}

TEST_F(PauseTest, AStartThatHasNoEffectIsAFailure) {
  begin(0ms);
  systemd_.job_result = "dependency";
  stop_on_request();
  EXPECT_EQ(run(), ExitCode::kOk);
  EXPECT_EQ(run(), ExitCode::kNotRunning);
}

TEST_F(PauseTest, StopsThatKeepComingAreAFailure) {
  begin(0ms);
  for (int count = 0; count < 5; ++count) {
    stop_on_request();
    EXPECT_EQ(run(), ExitCode::kOk);
    EXPECT_EQ(starts(), count + 1);
  }
  stop_on_request();
  EXPECT_EQ(run(), ExitCode::kNotRunning);
}

TEST_F(PauseTest, AnUnmanagedUnitStaysStopped) {
  begin(1h);
  stop_on_request();
  EXPECT_EQ(run(), ExitCode::kOk);
  std::filesystem::create_directory(folder_ + "/crm");
  ASSERT_TRUE(process::set_marker(model::permit_path(folder_ + "/crm", "web.service")));
  EXPECT_EQ(run(), ExitCode::kNotRunning);
  EXPECT_EQ(starts(), 0);
}

TEST_F(PauseTest, ARemoteNodeLeavesTheStartToTheScheduler) {
  begin(0ms, false);
  stop_on_request();
  EXPECT_EQ(run(), ExitCode::kNotRunning);
  EXPECT_EQ(starts(), 0);
}

TEST_F(PauseTest, TheClustersOwnStopEndsThePause) {
  begin(1h);
  stop_on_request();
  EXPECT_EQ(run(), ExitCode::kOk);
  EXPECT_EQ(run("stop"), ExitCode::kOk);
  EXPECT_FALSE(is_marked());
  EXPECT_EQ(run(), ExitCode::kNotRunning);
}

TEST_F(PauseTest, ChecksRest_AndThenHaveSomeTimeToPass) {
  PausedChecks checks(folder_ + "/pauses");
  const Agent url{"ocf", "systole", "url"};
  const auto monitor = [](const char* id) {
    return Operation{.resource = id, .action = "monitor", .interval = 5s};
  };
  const auto fails = [&](const char* id, Milliseconds now) {
    return checks.after_run(url, monitor(id), {.code = ExitCode::kGenericError}, now).code !=
           ExitCode::kOk;
  };
  begin(1h);
  EXPECT_TRUE(fails("slow", 0s));
  stop_on_request();
  run();
  EXPECT_FALSE(fails("hung", -50s));
  EXPECT_EQ(checks.after_run(url, monitor("hung"), {.code = ExitCode::kGenericError}, 10s).code,
            ExitCode::kDegraded);
  EXPECT_EQ(checks
                .after_run({"ocf", "systole", "ip"}, monitor("address"),
                           {.code = ExitCode::kGenericError}, 10s)
                .code,
            ExitCode::kGenericError);
  systemd_.set_state("web.service", "active", kJob);
  run();
  EXPECT_FALSE(fails("slow", 25s));
  EXPECT_FALSE(fails("slow", 80s));
  EXPECT_TRUE(fails("other", 80s));
  EXPECT_TRUE(fails("slow", 101s));
}

}  // namespace
}  // namespace systole::executor
