#include "crmd/recorder/recorder.h"

#include <gmock/gmock.h>

#include <fstream>

#include "crmd/shell/history/feed_server.h"
#include "lib/cib/patchset.h"
#include "lib/history/compression.h"
#include "lib/history/open_source.h"
#include "tests/unit/lib/history/timeline.h"

namespace systole::recorder {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// The controller's feed and a recorder, connected by their socket.
class RecorderTest : public ::testing::Test {
 protected:
  RecorderTest() {
    EXPECT_TRUE(feed_.listen(paths_.feed_socket()).ok());
    feed_.begin_if_due();
  }

  void start() {
    recorder_.emplace(loop_,
                      Recorder::Settings{.paths = paths_,
                                         .detection_time = [] { return history::Milliseconds(); },
                                         .multicast = [this](const std::string&) { ++messages_; }});
    ASSERT_TRUE(recorder_->start().ok());
  }

  /// Changes the CIB; without `fed`, the feed does not get the patch.
  void change(const std::string& value, bool fed = true) {
    const xml::Document before = cib_.clone();
    cib_.root().set_attribute("num_updates", ++updates_);
    cib_.root().set_attribute("note", value);
    cib_.root().first_child().set_attribute("value", "hunter" + value);
    const auto patch = cib::create_patchset(before.root(), cib_.root());
    if (fed) feed_.add(history::feed::Patch{patch->compact()});
  }

  bool reaches(const std::string& value) {
    const auto shows = [&] {
      const auto source = history::open_source(paths_);
      return source && (*source)
                               ->state_at(history::current_time())
                               .value_or("")
                               .find("note=\"" + value + "\"") != std::string::npos;
    };
    return loop_.run_until(shows, std::chrono::seconds(30));
  }

  std::int64_t streams() {
    return folder_.open()->number("SELECT count(*) FROM streams").value_or(0);
  }

  history::testing::Folder folder_;
  history::Paths paths_{folder_.path(), folder_.path()};
  daemon::EventLoop loop_;
  xml::Document cib_ = xml::Document::parse(R"(<cib admin_epoch="0" epoch="1" num_updates="0">
                              <nvpair id="p" name="PASSWORD" value="hunter"/></cib>)")
                           .value();
  int updates_ = 0;
  int messages_ = 0;  ///< to the other recorders
  crmd::FeedServer feed_{loop_,
                         [this] {
                           return history::feed::Begin{"node1", cib_.compact()};
                         },
                         400, 20'000};
  std::optional<Recorder> recorder_;
};

TEST_F(RecorderTest, ContinuesTheStream_AfterItsRestart) {
  start();
  change("a");
  ASSERT_TRUE(reaches("a"));
  recorder_.reset();
  change("b");
  start();
  EXPECT_TRUE(reaches("b"));
  EXPECT_EQ(streams(), 1);
}

TEST_F(RecorderTest, GetsANewStream_AfterTheBacklogWasFull) {
  for (int i = 0; i < 1000; ++i) change(std::to_string(i));
  start();
  EXPECT_TRUE(reaches("999"));
  EXPECT_EQ(streams(), 2);
}

TEST_F(RecorderTest, GetsANewStream_WhenAPatchIsMissing) {
  start();
  change("a", false);
  change("b");
  EXPECT_TRUE(reaches("b"));
  EXPECT_EQ(streams(), 2);
}

TEST_F(RecorderTest, ComparesItsHistoryWithTheOthers_WhenANodeIsLost) {
  start();
  ASSERT_TRUE(loop_.run_until([&] { return messages_ == 1; }, std::chrono::seconds(30)));
  const history::NodeChange loss{
      .kind = history::NodeChange::Kind::kLost, .node = "node2", .membership = history::EventId(1)};
  const history::Event event{history::EventId(2), history::current_time(), {}, loss};
  feed_.add(history::feed::NewEvent{history::to_record(event, false), {}});
  EXPECT_TRUE(loop_.run_until([&] { return messages_ == 2; }, std::chrono::seconds(10)));
}

TEST_F(RecorderTest, StoresNoSecret) {
  start();
  change("a");
  ASSERT_TRUE(reaches("a"));
  const auto database = folder_.open();
  std::string stored;
  for (history::Rows rows = database->query("SELECT body FROM states"); rows.next();) {
    stored += history::decompress(rows.bytes(0)).value();
  }
  EXPECT_THAT(stored, HasSubstr("PASSWORD"));
  EXPECT_THAT(stored, Not(HasSubstr("hunter")));
}

TEST_F(RecorderTest, SetsADamagedFileAside_AndGoesOn) {
  start();
  change("a");
  ASSERT_TRUE(reaches("a"));
  recorder_.reset();
  std::fstream(paths_.database()).seekp(4096) << std::string(40'000, 'x');
  start();
  EXPECT_TRUE(reaches("a"));
  EXPECT_TRUE(std::filesystem::exists(paths_.database() + ".corrupt"));
}

}  // namespace
}  // namespace systole::recorder
