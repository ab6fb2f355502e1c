#include <fstream>

#include "lib/history/codec.h"
#include "lib/history/database_source.h"
#include "lib/history/open_source.h"
#include "lib/history/query.h"
#include "lib/history/retention.h"
#include "lib/history/state_table.h"
#include "tests/unit/lib/history/timeline.h"

namespace systole::history::testing {
namespace {

Timeline failures(int count, std::int64_t step) {
  Timeline timeline;
  for (int i = 0; i < count; ++i) {
    Action failure = action("monitor", i % 2 == 0 ? "web" : "db", "node1", {.active = true});
    failure.interval = Milliseconds(1000);
    failure.failed = true;
    failure.exit_code = 7;
    failure.exit_reason = std::string(200, 'x');
    const EventId cause = timeline.add(i * step, failure);
    timeline.add(i * step + 900, action("start", failure.resource, "node1"), cause);
  }
  return timeline;
}

TEST(HistoryCodec, IdsAreThoseOfEarlierReleases) {
  EXPECT_EQ(stable_hash("result \xff"), 0xadf5d5d6010a8d08U);
  EXPECT_EQ(event_id("decision a 1").value(), 0x5fcd89519d890393U);
}

TEST(HistoryCodec, SurvivesEveryTruncationAndChangedByte) {
  const Record record = to_record(failures(1, 1).events.front(), false);
  EXPECT_EQ(to_record(to_event(record.position, record.body).value(), false), record);
  for (std::size_t i = 0; i < record.body.size(); ++i) {
    EXPECT_FALSE(to_event(record.position, record.body.substr(0, i)).ok());
    std::string changed = record.body;
    changed[i] = '\xff';
    const auto event = to_event(record.position, changed);
    EXPECT_TRUE(!event || to_event(record.position, to_record(*event, false).body).ok());
  }
}

/// The loss of a node, with the fields that release 0.2 writes and reads.
struct EarlierChange {
  NodeChange::Kind kind = NodeChange::Kind::kJoined;
  std::string node;
  bool quorate = false;
  Milliseconds detection{};
  std::vector<std::string> resources;  ///< always empty here
  EventId membership;
};
struct EarlierEvent {
  EventId cause;
  std::variant<EarlierChange> details;
};
void fields(auto& archive, EarlierChange& v) {
  archive(v.kind, v.node, v.quorate, v.detection, v.resources, v.membership);
}
void fields(auto& archive, EarlierEvent& v) {
  archive(v.cause, v.details);
}

TEST(HistoryCodec, ExchangesEvents_WithThePreviousRelease) {
  const EarlierEvent earlier{
      EventId(3),
      EarlierChange{NodeChange::Kind::kLost, "node2", true, Milliseconds(2200), {}, EventId(5)}};
  Event event = to_event({at(0), EventId(9)}, encode(earlier)).value();
  EXPECT_EQ(event.as<NodeChange>()->detection, Milliseconds(2200));
  EXPECT_EQ(event.previous, EventId());
  event.previous = EventId(7);
  std::get<NodeChange>(event.details).members = {"node1", "node3"};
  EXPECT_EQ(encode(decode<EarlierEvent>(to_record(event, true).body).value()), encode(earlier));
}

/// A change as release 0.4 stores it.
struct EarlierEdit : ConfigurationChange {};
void fields(auto& archive, EarlierEdit& v) {
  std::uint64_t hunks = 0;
  archive(v.node, v.user, v.client, v.version, hunks);
}

struct EarlierEditEvent {
  EventId cause{};
  std::uint64_t kind = Details(ConfigurationChange()).index();
  EarlierEdit change{{"node1", "root", "cibadmin", "0.2.0"}};
};
void fields(auto& archive, EarlierEditEvent& v) {
  archive(v.cause, v.kind, v.change);
}

TEST(HistoryCodec, ExchangesChanges_WithAReleaseThatKnowsNoSudoUser) {
  const std::string earlier = encode(EarlierEditEvent());
  Event event = to_event({}, earlier).value();
  auto& change = std::get<ConfigurationChange>(event.details);
  EXPECT_EQ(change.user, "root");
  EXPECT_EQ(change.sudo_user, "");
  change.sudo_user = "ann";
  const std::string later = to_record(event, true).body;
  EXPECT_EQ(encode(decode<EarlierEditEvent>(later).value()), earlier);
  EXPECT_EQ(to_event({}, later).value().as<ConfigurationChange>()->sudo_user, "ann");
}

TEST(HistoryDatabase, MigratesAnOlderSchema_AndRefusesANewerOne) {
  const Folder folder;
  store(*folder.open(), failures(1, 1).events);
  std::vector<const char*> steps(schema_steps().begin(), schema_steps().end());
  steps.push_back("ALTER TABLE events ADD COLUMN later INTEGER DEFAULT 5");
  const auto later_sum = [&] {
    return Database::open(folder.file(), Database::Mode::kWrite, steps)
        .value()
        ->number("SELECT sum(later) FROM events");
  };
  EXPECT_EQ(later_sum(), 10);
  EXPECT_EQ(Database::open(folder.file(), Database::Mode::kWrite).error().code,
            base::Errc::kVersion);
  EXPECT_EQ(later_sum(), 10);
}

TEST(HistoryDatabase, IsReadAsACopy_WithoutCreatingOtherFiles) {
  const Folder folder;
  store(*folder.open(), failures(1, 1).events);
  const std::string copy = folder.path() + "/what? 100%41 #1.db";
  std::filesystem::rename(folder.file(), copy);
  EXPECT_EQ(open_file(copy).value()->events({}).value().size(), 2U);
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(folder.path()), {}), 1);
}

TEST(HistoryDatabase, IsReadAsACopy_WithTheLogOfItsWriter) {
  const Folder folder;
  const auto writer = folder.open();
  store(*writer, failures(1, 1).events);
  EXPECT_EQ(open_file(folder.file()).value()->events({}).value().size(), 2U);
}

TEST(HistoryDatabase, ReportsAnotherFileAsCorrupt) {
  const Folder folder;
  std::ofstream(folder.file()) << std::string(5000, 'x');
  EXPECT_EQ(Database::open(folder.file(), Database::Mode::kRead).error().code, kCorrupt);
}

TEST(HistoryRetention, DeletesTheOldestEvents_ByAgeAndBySize) {
  const Folder folder;
  const auto database = folder.open();
  constexpr std::int64_t kHour = 3'600'000;
  const Timeline timeline = failures(2400, kHour);
  store(*database, timeline.events);
  DatabaseSource source(*database, false);
  const Limits limits{.bytes = 512 << 10};
  ASSERT_TRUE(database->transaction([&] { limit_age(*database, limits, at(2400 * kHour)); }).ok());
  EXPECT_EQ(source.events({}).value().front().time, at(240 * kHour));
  ASSERT_TRUE(database->transaction([&] { limit_size(*database, limits); }).ok());
  ASSERT_TRUE(database->settle().ok());
  EXPECT_LE(std::filesystem::file_size(folder.file()), 512U << 10U);
  const std::vector<Event> kept = source.events({}).value();
  EXPECT_GT(kept.size(), 100U);
  EXPECT_EQ(kept.back().id, timeline.events.back().id);
}

TEST(HistoryQuery, PagesReturnEveryEntryOnce) {
  const Folder folder;
  const auto database = folder.open();
  store(*database, failures(25, 5 * 3'600'000).events);
  DatabaseSource source(*database, false);
  for (const View view : {View::kIncidents, View::kEvents}) {
    Query query{.view = view, .resource = "web", .limit = 4};
    std::size_t count = 0;
    do {
      const Report page = run_query(source, query, at(1'000'000'000)).value();
      count += page.incidents.size() + page.events.size();
      query.cursor =
          page.next ? std::optional(parse_cursor(cursor_text(*page.next)).value()) : std::nullopt;
    } while (query.cursor);
    EXPECT_EQ(count, view == View::kIncidents ? 13U : 26U);
  }
}

TEST(HistoryQuery, ShowsGapsAndDowntime) {
  const Folder folder;
  const auto database = folder.open();
  store(*database, failures(4, 10'000).events);
  merge_stream(*database, {1, "node1", {at(-1000), at(40'000)}});
  merge_stream(*database, {2, "node2", {at(45'000), at(99'000)}});
  DatabaseSource source(*database, false);
  const Report report = run_query(source, {.view = View::kAvailability}, at(99'000)).value();
  EXPECT_EQ(report.gaps, std::vector<Period>({{at(40'000), at(45'000)}}));
  ASSERT_EQ(report.availability.size(), 2U);
  EXPECT_EQ(report.availability[1].outages, 2U);
  EXPECT_EQ(report.availability[1].unknown, Milliseconds(5000));
  EXPECT_DOUBLE_EQ(report.availability[1].ratio(), 1 - 2.0 / 95);
}

}  // namespace
}  // namespace systole::history::testing
