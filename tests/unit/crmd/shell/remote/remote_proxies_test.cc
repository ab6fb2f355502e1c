#include "crmd/shell/remote/remote_proxies.h"

#include <gtest/gtest.h>

#include <vector>

namespace systole::crmd {
namespace {

xml::Document proxy_message(const char* operation) {
  xml::Document message = xml::Document::create("lrmd_ipc_proxy");
  message.root().set_attribute("lrmd_ipc_op", operation);
  return message;
}

/// The holder's side of one remote node's messages.
class RemoteProxiesTest : public testing::Test {
 protected:
  void receive(const xml::Document& message) { proxies_->on_message(message.root()); }

  int shutdowns_ = 0;
  xml::Document cib_ = xml::Document::create("cib");
  std::vector<xml::Document> sent_;
  daemon::EventLoop loop_;
  std::shared_ptr<RemoteProxies> proxies_ = std::make_shared<RemoteProxies>(
      loop_, "far",
      RemoteProxies::Handlers{
          .send = [this](xml::Document message) { sent_.push_back(std::move(message)); },
          .on_shutdown = [this] { ++shutdowns_; },
          .in_maintenance = [this] { return is_in_maintenance(cib_.root(), "far"); }});
};

TEST_F(RemoteProxiesTest, WishToLeave_IsAcknowledged_AndPassedOn) {
  receive(proxy_message("shutdown_req"));
  EXPECT_EQ(shutdowns_, 1);
  ASSERT_EQ(sent_.size(), 1U);
  EXPECT_EQ(sent_[0].root().name(), "lrmd_ipc_proxy");
  EXPECT_EQ(sent_[0].root().attribute_or("lrmd_ipc_op", ""), "shutdown_ack");
}

TEST_F(RemoteProxiesTest, WishToLeave_IsDeclined_InMaintenance) {
  xml::Element state = cib_.root().append("status").append("node_state");
  state.set_attribute("id", "far");
  state.set_attribute("node_in_maintenance", "1");
  receive(proxy_message("shutdown_req"));
  EXPECT_EQ(shutdowns_, 0);
  ASSERT_EQ(sent_.size(), 1U);
  EXPECT_EQ(sent_[0].root().attribute_or("lrmd_ipc_op", ""), "shutdown_nack");
}

TEST_F(RemoteProxiesTest, ClientOfUnknownService_IsSentAway) {
  xml::Document message = proxy_message("new");
  message.root().set_attribute("lrmd_ipc_session", "c1");
  message.root().set_attribute("lrmd_ipc_server", "pengine");
  receive(message);
  ASSERT_EQ(sent_.size(), 1U);
  EXPECT_EQ(sent_[0].root().attribute_or("lrmd_ipc_op", ""), "destroy");
  EXPECT_EQ(sent_[0].root().attribute_or("lrmd_ipc_session", ""), "c1");
}

TEST_F(RemoteProxiesTest, WordsOfUnknownClients_AreIgnored) {
  receive(proxy_message("request"));
  receive(proxy_message("destroy"));
  EXPECT_TRUE(sent_.empty());
}

}  // namespace
}  // namespace systole::crmd
