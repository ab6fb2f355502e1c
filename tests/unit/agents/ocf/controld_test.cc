#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "lib/ocf/metadata.h"
#include "tests/unit/agents/ocf/agent_test.h"

namespace systole::ocf {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

// What the kernel and the daemon of the lock manager show, as far as the agent looks at it.
// tests/system/lab has the real ones.
constexpr std::string_view kDaemon = R"(
echo "$*" > "$FOLDER/options"
mkdir -p /run/dlm_controld
while sleep 0.05; do :; done > /dev/null 2>&1 &
echo $! > /run/dlm_controld/dlm_controld.pid)";
constexpr std::string_view kDaemonsTool =
    R"([ "$1" = status ] && echo "node 1 M add 209 rem 0 fail 0 fence 0 at 0 0")";

/// In a mount namespace whose /run and /sys/kernel are folders of the test's own.
class ControldAgent : public AgentTest {
 protected:
  ControldAgent() : AgentTest("controld") {
    for (const char* path : {"run", "kernel/config/dlm", "kernel/dlm"}) {
      fs::create_directories(folder_ / path);
    }
    add_program("dlm_controld", kDaemon);
    add_program("dlm_tool", kDaemonsTool);
    add_program("modprobe", "");
    add_program("mount", "exit 32");
    property("true");
    environment_.push_back("FOLDER=" + folder_.string());
    before_ = {"/usr/bin/unshare",
               "--map-root-user",
               "--mount",
               "/bin/sh",
               "-c",
               "/bin/mount --bind $FOLDER/run /run && /bin/mount --bind $FOLDER/kernel /sys/kernel "
               "&& exec \"$0\" \"$@\""};
  }
  ~ControldAgent() override {
    fs::remove_all(folder_ / "kernel/dlm");
    fs::create_directories(folder_ / "kernel/dlm");
    EXPECT_EQ(run("stop"), 0) << errors_;
  }

  void add_lock_space(const std::string& name) {
    fs::create_directories(folder_ / "kernel/dlm" / name);
  }
  void property(const std::string& stonith_enabled) {
    add_program("crm_attribute", "echo " + stonith_enabled);
  }
  std::string options() {
    std::ostringstream text;
    text << std::ifstream(folder_ / "options").rdbuf();
    return text.str();
  }
};

TEST_F(ControldAgent, RunsTheDaemon) {
  EXPECT_EQ(run("monitor"), 7);
  EXPECT_EQ(run("stop"), 0);
  EXPECT_EQ(run("start"), 0) << errors_;
  EXPECT_EQ(options(), "-s 0\n");
  EXPECT_EQ(run("start"), 0);
  EXPECT_EQ(run("monitor"), 0);
  EXPECT_EQ(run("stop"), 0);
  EXPECT_EQ(run("monitor"), 7);
}

TEST_F(ControldAgent, IsNotStopped_WhileLockSpacesAreLeft) {
  ASSERT_EQ(run("start"), 0) << errors_;
  add_lock_space("data");
  EXPECT_EQ(run("stop"), 1);
  EXPECT_THAT(errors_, HasSubstr("ocf-exit-reason:lock spaces are in use: data"));
  EXPECT_EQ(run("monitor"), 0);
}

TEST_F(ControldAgent, HasFailed_WhenLockSpacesHaveNoDaemon) {
  add_lock_space("data");
  EXPECT_EQ(run("monitor"), 1);
  EXPECT_THAT(errors_, HasSubstr("data"));
  EXPECT_EQ(run("start"), 1);
  EXPECT_EQ(run("stop"), 1);
}

TEST_F(ControldAgent, NeedsFencing_UnlessItIsToldOtherwise) {
  property("false");
  EXPECT_EQ(run("start"), 6);
  set("allow_stonith_disabled", "yes");
  EXPECT_EQ(run("start"), 0) << errors_;
}

TEST_F(ControldAgent, IsNotInstalled_WithoutDaemonOrKernel) {
  fs::remove(folder_ / "kernel/config/dlm");
  EXPECT_EQ(run("start"), 5);
  EXPECT_THAT(errors_, HasSubstr("kernel"));
  set("daemon", "dlm_controld.none");
  EXPECT_EQ(run("validate-all"), 5);
  set("daemon", "dlm_controld");
}

TEST_F(ControldAgent, DescribesItself) {
  ASSERT_EQ(run("meta-data"), 0);
  const auto metadata = parse_metadata(output_);
  ASSERT_TRUE(metadata.ok()) << metadata.error().message;
  for (const char* name : {"args", "daemon", "allow_stonith_disabled"}) {
    EXPECT_NE(metadata->parameter(name), nullptr) << name;
  }
  EXPECT_EQ(run("dance"), 3);
}

}  // namespace
}  // namespace systole::ocf
