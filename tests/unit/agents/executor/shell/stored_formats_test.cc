// The folder release1/ is the state folder of a release 1 executor. It had started the resource
// "web" and was monitoring it, and it was frozen while the start of "slow" (run 5) completed.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "agents/executor/keeper/run_file.h"
#include "agents/executor/shell/executor.h"

namespace systole::executor {
namespace {

class StoredFormats : public ::testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::copy(SYSTOLE_SOURCE_DIR "/tests/unit/agents/executor/shell/release1", folder_,
                          std::filesystem::copy_options::recursive);
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  /// No agent is installed, so the restored monitor cannot run a program.
  base::Result<std::unique_ptr<Executor>> start() {
    return Executor::start(loop_,
                           {.state_folder = folder_,
                            .endpoint = folder_.filename(),
                            .roots = {.ocf = folder_ / "no-agents"}},
                           {});
  }

  std::string content(const std::string& name) const {
    std::ifstream file(folder_ / name);
    return {std::istreambuf_iterator<char>(file), {}};
  }

  void expect_refused(const std::string& name, const std::string& text) {
    std::ofstream(folder_ / name) << text;
    const std::string journal = content("journal");
    const auto executor = start();
    ASSERT_FALSE(executor.ok());
    EXPECT_EQ(executor.error().code, base::Errc::kVersion);
    EXPECT_THAT(executor.error().message, ::testing::HasSubstr((folder_ / name).string()));
    EXPECT_EQ(content(name), text);
    EXPECT_EQ(content("journal"), journal);
  }

  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("stored-formats-" + std::to_string(getpid()));
  daemon::EventLoop loop_;
};

TEST_F(StoredFormats, RunFileOfReleaseOneIsRead) {
  const base::Result<RunFile> file = read_run_file(folder_ / "runs/5");
  ASSERT_TRUE(file.ok() && file->outcome && file->outcome->ok());
  EXPECT_EQ(file->keeper, 116);
  EXPECT_EQ((*file->outcome)->end, process::End::kExited);
  EXPECT_EQ((*file->outcome)->run_time, base::Milliseconds(5029));
}

TEST_F(StoredFormats, JournalAndRunOfReleaseOneAreAdopted) {
  const auto executor = start();
  ASSERT_TRUE(executor.ok()) << executor.error().message;
  const State& state = (*executor)->state();
  EXPECT_EQ(state.resources.at("web").resource.agent.type, "Dummy");
  EXPECT_EQ(state.actions.at(CallId(10)).operation.interval, std::chrono::seconds(60));
  const auto slow_has_started = [&state] {
    return std::ranges::any_of(state.held, [](const auto& held) {
      return held.second.call == CallId(12) && held.second.result.code == model::ExitCode::kOk;
    });
  };
  EXPECT_TRUE(loop_.run_until(slow_has_started, std::chrono::seconds(30)));
}

TEST_F(StoredFormats, JournalOfANewerReleaseIsRefusedAndKept) {
  expect_refused("journal", "27:systole-executor-journal-99,3:new,");
}

TEST_F(StoredFormats, RunFileOfANewerReleaseIsRefusedAndKept) {
  expect_refused("runs/8", "14:systole-run-99,3:new,");
}

}  // namespace
}  // namespace systole::executor
