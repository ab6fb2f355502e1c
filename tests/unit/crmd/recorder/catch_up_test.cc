#include "crmd/recorder/catch_up.h"

#include "lib/history/database_source.h"
#include "tests/unit/lib/history/timeline.h"

namespace systole::recorder {
namespace {

using history::testing::at;

struct Peer {
  explicit Peer(peer::Id id) : catch_up(*database, id, {}) {}

  history::testing::Folder folder;
  std::unique_ptr<history::Database> database = folder.open();
  CatchUp catch_up;
};

/// Returns the number of requests.
int pull(Peer& to, Peer& from) {
  const history::Time now = at(100'000'000);
  int requests = 0;
  const auto done = to.database->transaction([&] {
    to.catch_up.receive(from.catch_up.inventory(false, now), now);
    for (; const auto request = to.catch_up.next_request(now); ++requests) {
      to.catch_up.receive(from.catch_up.receive(*request, now).answer.value(), now);
    }
  });
  EXPECT_TRUE(done.ok());
  return requests;
}

TEST(CatchUp, MergesTwoHistories_AlsoWithThousandsOfEventsInAnHour) {
  history::testing::Timeline timeline;
  for (int i = 0; i < 9000; ++i) {
    timeline.add(i < 8000 ? i / 3 : i * 10'000, history::testing::action("start", "web", "node1"));
  }
  std::vector<history::Event> most;
  std::vector<history::Event> some;
  for (std::size_t i = 0; i < timeline.events.size(); ++i) {
    (i % 3 == 0 ? some : most).push_back(timeline.events[i]);
  }
  // Both have seen this one, at different times.
  some.push_back(most.front());
  some.back().time += std::chrono::hours(2);
  Peer a(1);
  Peer b(2);
  history::testing::store(*a.database, most);
  history::testing::store(*b.database, some);
  EXPECT_GT(pull(a, b), 0);
  EXPECT_GT(pull(b, a), 0);
  EXPECT_EQ(history::DatabaseSource(*b.database, false).events({}).value().size(), 9000U);
  EXPECT_EQ(history::hour_digests(*a.database), history::hour_digests(*b.database));
  EXPECT_EQ(pull(a, b), 0);
}

TEST(CatchUp, IgnoresWhatIsNoMessage) {
  Peer a(1);
  for (const std::string& bytes : {std::string(), std::string(40, '\xff'),
                                   history::encode(peer::Envelope{.from = 2, .message = "x"})}) {
    EXPECT_FALSE(a.catch_up.receive(bytes, at(0)).answer);
    EXPECT_FALSE(a.catch_up.has_work());
  }
}

}  // namespace
}  // namespace systole::recorder
