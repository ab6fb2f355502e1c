#include "crmd/shell/adapters/agent_catalogue.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "lib/base/strings.h"
#include "lib/daemon/event_loop.h"
#include "lib/process/file.h"

namespace systole::crmd {
namespace {

class AgentCatalogueTest : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove_all(root_); }

  void install(std::string_view script) const {
    std::filesystem::create_directories(root_ + "/resource.d/local");
    ASSERT_TRUE(process::replace_file(root_ + "/resource.d/local/app",
                                      base::cat("#!/bin/sh\n", script, "\n"), {.mode = 0755}));
  }

  void install_with(std::string_view action) const {
    install(base::cat("echo '<resource-agent name=\"app\"><version>1.1</version><parameters/>",
                      "<actions><action name=\"", action, "\"/></actions></resource-agent>'"));
  }

  /// As for an operation and its result.
  bool reloads() {
    const ocf::AgentName agent{"ocf", "local", "app"};
    std::optional<bool> answer;
    catalogue_.prefetch(agent);
    catalogue_.when_known(agent, [&](const auto& traits) { answer = traits && traits->reloads; });
    EXPECT_TRUE(loop_.run_until([&] { return answer.has_value(); }, std::chrono::seconds(60)));
    return answer.value_or(false);
  }

  const std::string root_ = base::cat(testing::TempDir(), "agent-catalogue-", getpid());
  daemon::EventLoop loop_;
  AgentCatalogue catalogue_{loop_, {.ocf = root_}};
};

TEST_F(AgentCatalogueTest, ReadsANewVersionOfAnAgent_AndKeepsTheOldOneIfThatIsBroken) {
  install_with("start");
  EXPECT_FALSE(reloads());
  install_with("reload-agent");
  EXPECT_TRUE(reloads());
  install("exit 1");
  EXPECT_TRUE(reloads());
  install_with("stop");
  EXPECT_FALSE(reloads());
}

}  // namespace
}  // namespace systole::crmd
