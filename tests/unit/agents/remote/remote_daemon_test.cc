#include "lib/ipc/client.h"
#include "lib/ipc/credentials.h"
#include "lib/xml/document.h"
#include "tests/unit/agents/remote/forked_daemon.h"

namespace systole::remoted {
namespace {

constexpr const char* kRegistration =
    "<lrmd_command lrmd_op='register' lrmd_protocol_version='1.1' lrmd_is_ipc_provider='true' "
    "lrmd_remote_msg_id='1'/>";

/// A controller that speaks the protocol message by message.
class RemoteProtocol : public testing::Test {
 protected:
  void send(const std::string& text) { ASSERT_TRUE(controller_->send(text, kTestPatience)); }

  /// Skips messages until one has this attribute and value.
  xml::Document receive(std::string_view name, std::string_view value) {
    for (;;) {
      auto message = xml::Document::parse(controller_->receive(kTestPatience).value()).value();
      if (message.root().attribute(name) == value) return message;
    }
  }

  void connect() {
    controller_ = daemon_.connect().value();
    send(kRegistration);
    receive("lrmd_op", "register");
  }

  void forward(std::string_view attributes, std::string_view message = "") {
    send(base::cat("<lrmd_ipc_proxy lrmd_op='ipc_fwd' lrmd_remote_msg_id='9' ", attributes,
                   "><lrmd_ipc_msg>", message, "</lrmd_ipc_msg></lrmd_ipc_proxy>"));
  }

  bool is_dropped() {
    for (;;) {
      const auto message = controller_->receive(kTestPatience);
      if (!message) return message.error().code == base::Errc::kNotConnected;
    }
  }

  ForkedDaemon daemon_;
  std::unique_ptr<remote::Client> controller_;
};

TEST_F(RemoteProtocol, RequestBeforeTheRegistration_DropsThePeer) {
  controller_ = daemon_.connect().value();
  send("<lrmd_command lrmd_op='lrmd_rsc_poke' lrmd_remote_msg_id='1'/>");
  EXPECT_EQ(controller_->receive(kTestPatience).error().code, base::Errc::kNotConnected);
}

TEST_F(RemoteProtocol, InvalidRequest_DropsThePeer) {
  for (const char* text : {kRegistration, "<lrmd_command", "<lrmd_command lrmd_op='x'/>"}) {
    connect();
    send(text);
    EXPECT_TRUE(is_dropped()) << text;
  }
}

TEST_F(RemoteProtocol, ToolTalksToTheCluster_UntilTheControllerIsGone) {
  connect();
  const auto tool = ipc::Client::connect(daemon_.endpoint, {}).value();
  const xml::Document opened = receive("lrmd_ipc_op", "new");
  EXPECT_EQ(opened.root().attribute("lrmd_ipc_server"), daemon_.endpoint);
  ASSERT_TRUE(tool->send("<question/>"));
  const xml::Document request = receive("lrmd_ipc_op", "request");
  EXPECT_TRUE(request.root().first_child("lrmd_ipc_msg").first_child("question"));
  EXPECT_EQ(request.root().attribute("lrmd_ipc_user"), ipc::user_name(getuid()));
  forward(base::cat("lrmd_ipc_op='event' lrmd_ipc_session='",
                    opened.root().attribute_or("lrmd_ipc_session", ""), "'"),
          "<answer/>");
  EXPECT_EQ(tool->next_event(kTestPatience).value(), "<answer/>");
  controller_.reset();
  EXPECT_FALSE(tool->next_event(kTestPatience));
}

TEST_F(RemoteProtocol, ToolIsDisconnected_WithoutACluster) {
  const auto tool = ipc::Client::connect(daemon_.endpoint, {});
  EXPECT_FALSE(tool && (*tool)->next_event(kTestPatience));
}

TEST_F(RemoteProtocol, ShutdownIsImmediate_WithoutACluster) {
  daemon_.signal(SIGTERM);
  EXPECT_EQ(daemon_.wait(), 0);
}

TEST_F(RemoteProtocol, ShutdownIsImmediate_IfTheClusterDeclines) {
  connect();
  daemon_.signal(SIGTERM);
  receive("lrmd_ipc_op", "shutdown_req");
  forward("lrmd_ipc_op='shutdown_nack'");
  EXPECT_EQ(daemon_.wait(), 0);
}

TEST_F(RemoteProtocol, ShutdownWaitsForTheNextController_WhileAMonitorRemains) {
  const auto request = [this](const char* op) {
    send(base::cat("<lrmd_command lrmd_remote_msg_id='2' lrmd_op='", op,
                   "'><lrmd_calldata><lrmd_rsc lrmd_rsc_id='web' lrmd_class='ocf' "
                   "lrmd_provider='test' lrmd_type='log' lrmd_rsc_action='monitor' "
                   "lrmd_rsc_interval='3600000'/></lrmd_calldata></lrmd_command>"));
  };
  connect();
  request("lrmd_rsc_register");
  request("lrmd_rsc_exec");
  receive("lrmd_op", "lrmd_rsc_exec");
  daemon_.signal(SIGTERM);
  for (int controllers = 0; controllers < 2; ++controllers) {
    receive("lrmd_ipc_op", "shutdown_req");
    forward("lrmd_ipc_op='shutdown_ack'");
    controller_.reset();
    connect();
  }
  request("lrmd_rsc_cancel");
  receive("lrmd_op", "lrmd_rsc_exec");
  controller_.reset();
  EXPECT_EQ(daemon_.wait(), 0);
}

TEST_F(RemoteProtocol, DaemonEndsForGood_IfTheClusterReliesOnAMissingWatchdog) {
  connect();
  send(
      "<lrmd_command lrmd_op='lrmd_check' lrmd_remote_msg_id='2'><lrmd_calldata>"
      "<lrmd_op lrmd_watchdog='1s'/></lrmd_calldata></lrmd_command>");
  EXPECT_EQ(daemon_.wait(), 100);
}

}  // namespace
}  // namespace systole::remoted
