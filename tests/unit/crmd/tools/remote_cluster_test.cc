#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <thread>
#include <utility>

#include "crmd/tools/cibadmin/cibadmin.h"
#include "crmd/tools/cibadmin/options.h"
#include "crmd/tools/crm_attribute/crm_attribute.h"
#include "crmd/tools/crm_resource/crm_resource.h"
#include "crmd/tools/crm_resource/options.h"
#include "crmd/tools/crm_shadow/crm_shadow.h"
#include "crmd/tools/wrappers/crm_standby.h"
#include "lib/base/strings.h"
#include "lib/cib/document.h"
#include "lib/remote/frame.h"
#include "tests/unit/crmd/tools/tool_test.h"

namespace systole::crmd {
namespace {

/// The CIB of a cluster elsewhere, as CIB_server and CIB_port lead to it.
class RemoteCluster {
 public:
  explicit RemoteCluster(std::string_view cib)
      : cib_(*cib::Document::adopt(*xml::Document::parse(cib))),
        socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    auto* generic = reinterpret_cast<sockaddr*>(&address);
    EXPECT_EQ(::bind(socket_, generic, size), 0);
    EXPECT_EQ(::listen(socket_, 5), 0);
    EXPECT_EQ(::getsockname(socket_, generic, &size), 0);
    port_ = std::to_string(ntohs(address.sin_port));
    thread_ = std::thread([this] { serve(); });
  }
  ~RemoteCluster() {
    ::shutdown(socket_, SHUT_RDWR);
    thread_.join();
    ::close(socket_);
  }

  const std::string& port() const { return port_; }
  /// Makes the change number `change` from now on, and hangs up instead of answering it.
  void hang_up_at(int change) { until_hang_up_ = change; }
  /// From now on changes of the configuration are answered as provisional.
  void lose_quorum() { quorate_ = false; }
  /// REQUIRES: no tool runs.
  std::string cib() const { return cib_.xml().compact(); }

 private:
  void serve() {
    for (;;) {
      const int client = ::accept(socket_, nullptr, nullptr);
      if (client < 0) return;
      talk_to(client);
      ::close(client);
    }
  }

  void talk_to(int client) {
    remote::FrameReader reader(std::size_t{1} << 20);
    char buffer[4096];
    for (ssize_t count = 0; (count = ::read(client, buffer, sizeof buffer)) > 0;) {
      reader.add({buffer, static_cast<std::size_t>(count)});
      while (const std::optional<std::string> text = *reader.next()) {
        const std::string frame = *remote::make_frame(1, answer(*text));
        if (std::exchange(hangs_up_, false)) return;
        (void)::send(client, frame.data(), frame.size(), MSG_NOSIGNAL);
      }
    }
  }

  std::string answer(const std::string& text) {
    const xml::Document message = *xml::Document::parse(text);
    const xml::Element root = message.root();
    if (root.attribute("op") == "authenticate") {
      return "<cib_result cib_op=\"register\" cib_clientid=\"c\"/>";
    }
    cib::Request request;
    request.operation = *cib::operation_named(root.attribute_or("cib_op", ""));
    request.target = root.attribute_or("cib_section", "");
    request.options =
        cib::CallOptions(*base::parse_integer<unsigned>(root.attribute_or("cib_callopt", "0")));
    const xml::Element data = root.first_child("cib_calldata");
    if (data) request.input = data.first_child();
    hangs_up_ = cib::modifies(request.operation) && --until_hang_up_ == 0;
    const cib::Outcome outcome = cib_.apply(request);
    xml::Document reply = xml::Document::create("cib-reply");
    reply.root().set_attribute("cib_callid", root.attribute_or("cib_callid", ""));
    reply.root().set_attribute(
        "cib_rc", outcome.verdict ? 0 : -base::legacy_number(outcome.verdict.error().code));
    if (!quorate_ && outcome.configuration_changed) {
      reply.root().set_attribute("cib_provisional", "true");
    }
    if (outcome.output) reply.root().append("cib_calldata").append_copy(outcome.output);
    return reply.compact();
  }

  cib::Document cib_;
  std::atomic<int> until_hang_up_ = 0;
  std::atomic<bool> quorate_ = true;
  bool hangs_up_ = false;
  int socket_;
  std::string port_;
  std::thread thread_;
};

class RemoteClusterTest : public ToolTest {
 protected:
  RemoteClusterTest() : cluster_(kCib) {
    ::unsetenv("CIB_file");
    ::setenv("CIB_server", "127.0.0.1", 1);
    ::setenv("CIB_port", cluster_.port().c_str(), 1);
    ::setenv("CIB_encrypted", "false", 1);
    ::setenv("CIB_passwd", "secret", 1);
    ::setenv("CIB_shadow_dir", folder_.c_str(), 1);
  }
  ~RemoteClusterTest() override {
    for (const char* name :
         {"CIB_server", "CIB_port", "CIB_encrypted", "CIB_passwd", "CIB_shadow_dir"}) {
      ::unsetenv(name);
    }
  }

  static ToolResult crm_resource(std::vector<std::string> words) {
    return run_program(crm_resource::kProgram, crm_resource::run, std::move(words));
  }

  RemoteCluster cluster_;
};

TEST_F(RemoteClusterTest, ShadowCopiesAreOfItsConfiguration) {
  const auto crm_shadow = [&](std::vector<std::string> words) {
    words.insert(words.begin(), "--batch");
    return run_program(crm_shadow::kProgram, crm_shadow::run, std::move(words));
  };
  const ToolResult created = crm_shadow({"-c", "plan"});
  EXPECT_EQ(created.code, 0) << created.err;
  ::setenv("CIB_shadow", "plan", 1);
  EXPECT_EQ(
      run_program(crm_attribute::kProgram, crm_attribute::run, {"-n", "batch-limit", "-v", "7"})
          .code,
      0);
  ::unsetenv("CIB_shadow");
  EXPECT_EQ(cluster_.cib().find("batch-limit"), std::string::npos);
  const ToolResult committed = crm_shadow({"-C", "plan", "--force"});
  EXPECT_EQ(committed.code, 0) << committed.err;
  EXPECT_NE(cluster_.cib().find("batch-limit"), std::string::npos);
}

TEST_F(RemoteClusterTest, WhatItsDaemonsDoIsRefused) {
  for (const std::vector<std::string>& words :
       std::vector<std::vector<std::string>>{{"--cleanup"},
                                             {"--cleanup", "-r", "web"},
                                             {"--refresh"},
                                             {"--refresh", "-r", "web", "-N", "node1"},
                                             {"--fail", "-r", "web", "-N", "node1"},
                                             {"--wait", "-T", "1s"}}) {
    const ToolResult result = crm_resource(words);
    EXPECT_EQ(result.code, 3) << words.front();
    EXPECT_NE(result.err.find("run this on one of its nodes"), std::string::npos) << result.err;
  }
  const ToolResult attribute = run_program(crm_attribute::kProgram, crm_attribute::run,
                                           {"-N", "node1", "-l", "reboot", "-n", "x", "-v", "1"});
  EXPECT_EQ(attribute.code, 3) << attribute.err;
  const ToolResult standby = run_program(crm_standby::kProgram, crm_standby::run,
                                         {"-N", "node1", "-l", "reboot", "-v", "on"});
  EXPECT_EQ(standby.code, 3) << standby.err;
}

TEST_F(RemoteClusterTest, ARestartPutsBackWhatItChanged_ThoughTheDaemonIsLostMeanwhile) {
  for (const int change : {1, 2}) {
    cluster_.hang_up_at(change);
    const ToolResult result = crm_resource({"--restart", "-r", "web", "-T", "1ms"});
    EXPECT_NE(result.code, 0);
    EXPECT_EQ(result.err.find("still kept from running"), std::string::npos) << result.err;
    EXPECT_EQ(cluster_.cib().find("web-meta_attributes-target-role"), std::string::npos) << change;
  }
}

TEST_F(RemoteClusterTest, WhatIsInTheCibCanBeChanged) {
  EXPECT_EQ(crm_resource({"--ban", "-r", "web", "-N", "node2"}).code, 0);
  EXPECT_NE(cluster_.cib().find("cli-ban-web-on-node2"), std::string::npos);
  EXPECT_EQ(run_program(crm_standby::kProgram, crm_standby::run, {"-N", "node1", "-v", "on"}).code,
            0);
  EXPECT_NE(cluster_.cib().find("name=\"standby\""), std::string::npos);
}

void expect_one_provisional_warning(const ToolResult& result) {
  EXPECT_EQ(result.code, 0) << result.err;
  EXPECT_TRUE(result.err.starts_with("warning: This partition has no quorum")) << result.err;
  EXPECT_NE(result.err.find("the change is provisional"), std::string::npos);
  EXPECT_EQ(result.err.find('\n'), result.err.size() - 1) << result.err;
  EXPECT_EQ(result.out.find("provisional"), std::string::npos);
}

TEST_F(RemoteClusterTest, EveryToolWarnsOnce_WhenItsChangeIsProvisional) {
  EXPECT_EQ(crm_resource({"-r", "web", "-p", "fake", "-v", "2"}).err, "");
  EXPECT_EQ(run_program(crm_shadow::kProgram, crm_shadow::run, {"-b", "-c", "plan"}).code, 0);
  cluster_.lose_quorum();
  EXPECT_EQ(crm_resource({"-r", "web", "-g", "fake"}).err, "");
  expect_one_provisional_warning(
      run_program(crm_attribute::kProgram, crm_attribute::run, {"-n", "batch-limit", "-v", "7"}));
  expect_one_provisional_warning(
      run_program(crm_standby::kProgram, crm_standby::run, {"-N", "node1", "-v", "on"}));
  expect_one_provisional_warning(
      run_program(cibadmin::kProgram, cibadmin::run, {"-D", "-X", "<rsc_location id='near'/>"}));
  expect_one_provisional_warning(
      crm_resource({"-r", "web", "-p", "fake", "-v", "3", "--output-as=xml"}));
  expect_one_provisional_warning(crm_resource({"--ban", "-Q", "-r", "web", "-N", "node2"}));
  // This makes two changes: it removes the ban and adds a preference.
  expect_one_provisional_warning(crm_resource({"--move", "-Q", "-r", "web", "-N", "node2"}));
  expect_one_provisional_warning(
      run_program(crm_shadow::kProgram, crm_shadow::run, {"-b", "-C", "plan", "--force"}));
}

}  // namespace
}  // namespace systole::crmd
