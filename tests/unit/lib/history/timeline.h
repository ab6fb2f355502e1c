#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "lib/history/database.h"
#include "lib/history/event_table.h"

namespace systole::history::testing {

/// 2026-11-21T03:00:00Z
inline constexpr Time kStart{std::chrono::seconds(1'795'230'000)};

inline Time at(std::int64_t milliseconds) {
  return kStart + Milliseconds(milliseconds);
}

/// Builds a list of events; times are milliseconds after kStart.
struct Timeline {
  std::vector<Event> events;

  EventId add(std::int64_t time, Details details, EventId cause = {}) {
    events.push_back(
        {event_id(std::to_string(events.size())), at(time), cause, std::move(details)});
    return events.back().id;
  }
};

inline Action action(const std::string& operation, const std::string& resource,
                     const std::string& node, Presence presence = {}) {
  return {.node = node,
          .resource = resource,
          .operation = operation,
          .duration = Milliseconds(100),
          .presence = presence};
}

/// A folder that is removed at the end of a test.
class Folder {
 public:
  Folder() : path_(::testing::TempDir() + "history-XXXXXX") {
    EXPECT_NE(mkdtemp(path_.data()), nullptr);
  }
  ~Folder() { std::filesystem::remove_all(path_); }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;

  const std::string& path() const { return path_; }
  std::string file() const { return path_ + "/history.db"; }
  std::unique_ptr<Database> open() const {
    return Database::open(file(), Database::Mode::kWrite).value();
  }

 private:
  std::string path_;
};

inline void store(Database& database, const std::vector<Event>& events) {
  const auto stored = database.transaction([&] {
    for (const Event& event : events) store_record(database, to_record(event, false));
  });
  ASSERT_TRUE(stored.ok()) << stored.error().message;
}

}  // namespace systole::history::testing
