#include <gmock/gmock.h>

#include <map>
#include <optional>
#include <random>
#include <thread>

#include "crmd/shell/remote/resumable_connection.h"
#include "lib/client/executor_client.h"
#include "tests/unit/agents/remote/forked_daemon.h"

namespace systole::remoted {
namespace {

using namespace std::chrono_literals;

/// The controller's client, connected to a daemon that the test kills.
class DaemonCrash : public testing::Test {
 protected:
  void connect(std::chrono::milliseconds resume_timeout = kTestPatience) {
    const auto dial = [this](const crmd::ResumableConnection::Dialled& done) {
      loop_.post([this, done] { done(dial_daemon()); });
    };
    client_.adopt(std::make_unique<crmd::ResumableConnection>(
        dial_daemon().value(), crmd::ResumableConnection::Options{.dial = dial,
                                                                  .on_interrupted = [] {},
                                                                  .resume_timeout = resume_timeout,
                                                                  .silence_max = 10min}));
    ASSERT_TRUE(wait([this] { return client_.connected(); }));
    client_.register_resource({"web", {"ocf", "test", "log"}}, {});
    ASSERT_TRUE(is_answered());
  }

  base::Result<std::unique_ptr<remote::Client>> dial_daemon() {
    auto dialled = daemon_.connect();
    link_ = dialled ? dialled->get() : nullptr;
    return dialled;
  }

  bool wait(const std::function<bool()>& done) { return loop_.run_until(done, kTestPatience); }

  bool is_answered() {
    const auto answer = std::make_shared<std::optional<bool>>();
    client_.poke([answer](const base::Result<void>& done) { *answer = done.ok(); });
    return wait([&] { return answer->has_value(); }) && **answer;
  }

  void execute(const std::string& name, const char* action, base::Milliseconds interval = {}) {
    client_.execute({.resource = "web",
                     .action = action,
                     .interval = interval,
                     .timeout = 60s,
                     .user_data = name,
                     .parameters = {{"name", name}}},
                    [](const base::Result<int>& call) { EXPECT_TRUE(call); });
  }

  std::vector<std::string> recurring() {
    std::optional<std::vector<std::string>> names;
    client_.recurring_operations("", [&](const auto& operations) {
      names.emplace();
      for (const auto& operation : operations.value()) names->push_back(operation.user_data);
    });
    EXPECT_TRUE(wait([&] { return names.has_value(); }));
    return names.value_or(std::vector<std::string>());
  }

  void restart() {
    daemon_.crash();
    daemon_.start();
  }

  /// The same, but the messages that the client has not read yet are lost, as if the daemon had
  /// died before it sent them. The client must be connected.
  void restart_and_lose_messages() {
    daemon_.crash();
    while (link_->receive(kTestPatience)) {
    }
    daemon_.start();
  }

  ForkedDaemon daemon_;
  remote::Client* link_ = nullptr;
  daemon::EventLoop loop_;
  bool lost_ = false;
  std::multimap<std::string, client::ExecutorResult> results_;
  client::ExecutorClient client_{
      loop_,
      "test",
      {.on_connected = {},
       .on_disconnected = [this] { lost_ = true; },
       .on_result =
           [this](const auto& each) { results_.emplace(each.operation.user_data, each); }}};
};

// GTEST_RANDOM_SEED selects other moments.
TEST_F(DaemonCrash, EachOperationRunsOnceAndHasOneResult_WheneverTheDaemonDies) {
  connect();
  std::mt19937 random(static_cast<unsigned>(GTEST_FLAG_GET(random_seed)));
  std::string expected;
  bool connected = true;
  for (int round = 0; round < 40; ++round) {
    for (int step = 0; step < 3; ++step) {
      const std::string name = base::cat(round, ".", step);
      execute(name, "start");
      expected += name + "\n";
    }
    std::this_thread::sleep_for(std::chrono::microseconds(random() % 3000));
    if (random() % 2 == 0) loop_.run_until([] { return false; }, 1ms * (random() % 20));
    if (connected && random() % 3 != 0) {
      restart_and_lose_messages();
    } else {
      restart();
    }
    // Otherwise the next crash hits the resumption, or comes before it.
    connected = random() % 3 != 0;
    if (connected) {
      ASSERT_TRUE(is_answered());
    }
  }
  execute("last", "start");
  ASSERT_TRUE(wait([this] { return results_.contains("last"); }));
  EXPECT_EQ(process::read_file(daemon_.folder / "runs").value(), expected + "last\n");
  EXPECT_EQ(results_.size(), 121U);
  for (const auto& [name, result] : results_) {
    EXPECT_EQ(results_.count(name), 1U) << name;
    EXPECT_EQ(result.code, model::ExitCode::kOk) << name << ": " << result.exit_reason;
    EXPECT_EQ(result.number, 0U);
  }
  EXPECT_FALSE(lost_);
}

TEST_F(DaemonCrash, ReplacedMonitorIsNotCancelledAgain) {
  connect();
  execute("old", "monitor", 1h);
  ASSERT_TRUE(wait([this] { return results_.contains("old"); }));
  client_.cancel("web", "monitor", 1h, {});
  execute("new", "monitor", 1h);
  while (process::read_file(daemon_.folder / "runs").value() != "old\nnew\n") {
    std::this_thread::sleep_for(1ms);
  }
  restart_and_lose_messages();
  ASSERT_TRUE(wait([this] { return results_.contains("new"); }));
  EXPECT_THAT(recurring(), testing::ElementsAre("new"));
}

TEST_F(DaemonCrash, RequestsThatTheDaemonNeverReadAreSentAgain) {
  connect();
  daemon_.signal(SIGSTOP);
  execute("unread", "migrate_to");
  restart();
  ASSERT_TRUE(wait([this] { return results_.contains("unread"); }));
  EXPECT_EQ(process::read_file(daemon_.folder / "runs").value(), "unread\n");
}

TEST_F(DaemonCrash, ConnectionIsLost_IfTheDaemonStaysAway) {
  connect(200ms);
  daemon_.crash();
  EXPECT_TRUE(wait([this] { return lost_; }));
}

TEST_F(DaemonCrash, ConnectionIsLost_IfTheJournalIsUnreadable) {
  connect(10min);
  daemon_.crash();
  ASSERT_TRUE(process::replace_file(daemon_.folder / "state/journal", std::string(100, 'x')));
  daemon_.start();
  EXPECT_TRUE(wait([this] { return lost_; }));
}

TEST_F(DaemonCrash, ConnectionIsLost_IfTheStateIsFromAnotherBoot) {
  connect(10min);
  daemon_.crash();
  ASSERT_TRUE(process::replace_file(daemon_.folder / "state/boot", "systole-remote-boot 1\nother"));
  daemon_.start();
  EXPECT_TRUE(wait([this] { return lost_; }));
}

TEST_F(DaemonCrash, ConnectionIsLost_IfAnotherControllerTookOver) {
  connect(10min);
  restart();
  const auto other = daemon_.connect().value();
  ASSERT_TRUE(other->send(R"(<lrmd_command lrmd_op="register" lrmd_protocol_version="1.1"
      lrmd_is_ipc_provider="true" systole_session="new" lrmd_remote_msg_id="1"/>)",
                          kTestPatience));
  ASSERT_TRUE(other->receive(kTestPatience));
  EXPECT_TRUE(wait([this] { return lost_; }));
}

xml::Document logged_request(int id, const char* op, const char* key) {
  return xml::Document::parse(
             base::cat("<lrmd_command lrmd_remote_msg_id='", id, "' lrmd_op='", op,
                       "'><lrmd_calldata><lrmd_rsc lrmd_rsc_id='web' lrmd_rsc_userdata_str='", key,
                       "'/></lrmd_calldata></lrmd_command>"))
      .value();
}

TEST(RequestLog, RepeatsOnlyQueriesAndWhatFollowsTheLastAcceptedOperation) {
  crmd::RequestLog log;
  log.add(logged_request(1, "lrmd_rsc_cancel", "").root(), "cancel");
  log.add(logged_request(2, "lrmd_rsc_info", "").root(), "info");
  log.add(logged_request(3, "lrmd_rsc_exec", "refused").root(), "refused");
  log.add(logged_request(4, "lrmd_rsc_exec", "done").root(), "done");
  log.add(logged_request(5, "lrmd_rsc_exec", "unread").root(), "unread");
  const auto recovery = log.recover({{"web", "done", 7}});
  EXPECT_THAT(recovery.requests, testing::ElementsAre("info", "unread"));
  EXPECT_THAT(recovery.replies, testing::ElementsAre(testing::HasSubstr(R"("1" lrmd_rc="0")"),
                                                     testing::HasSubstr(R"("3" lrmd_rc="-22")"),
                                                     testing::HasSubstr(R"("4" lrmd_rc="7")")));
}

TEST(RequestLog, EarlierOperationWithTheSameKeyProvesNothing) {
  crmd::RequestLog log;
  log.add(logged_request(1, "lrmd_rsc_exec", "key").root(), "first");
  log.on_reply(xml::Document::parse("<r lrmd_remote_msg_id='1' lrmd_callid='7'/>")->root());
  log.add(logged_request(2, "lrmd_rsc_exec", "key").root(), "second");
  EXPECT_THAT(log.recover({{"web", "key", 7}}).requests, testing::ElementsAre("second"));
}

}  // namespace
}  // namespace systole::remoted
