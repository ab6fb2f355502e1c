// Writes a history of 1,000,000 events, spread over the last 90 days, to the file named by its
// argument. Each incident is a failure, a decision and eight actions that move a group.
#include <cstdio>
#include <string>

#include "lib/base/strings.h"
#include "lib/history/event_table.h"
#include "lib/history/state_table.h"

namespace systole::history {
namespace {

constexpr int kIncidents = 100'000;

void write_incident(Database& database, int number, Time time) {
  int count = 0;
  const auto add = [&](Details details, EventId cause) {
    const EventId id = event_id(base::cat(number, " ", count));
    store_record(
        database,
        to_record({id, time + Milliseconds(50 * count++), cause, std::move(details)}, true));
    return id;
  };
  const std::string from = base::cat("node", number % 3 + 1);
  const std::string to = base::cat("node", (number + 1) % 3 + 1);
  const std::string address = base::cat("address-", number % 100);
  const std::string server = base::cat("server-", number % 100);
  const auto action = [](const std::string& node, const std::string& resource, const char* name) {
    return Action{node, resource, name, {}, Milliseconds(40), 0, 0, false, {}, false, {true}};
  };
  Action failure = action(from, server, "monitor");
  failure.interval = std::chrono::seconds(10);
  failure.failed = true;
  failure.exit_code = 1;
  failure.exit_reason = "The server does not answer on port 443";
  const EventId decision =
      add(Decision{"node1",
                   number,
                   8,
                   Milliseconds(3),
                   true,
                   {{"Move", address, from, to, ""}, {"Recover", server, from, to, ""}}},
          add(failure, {}));
  for (const std::string& resource : {server, address})
    add(action(from, resource, "stop"), decision);
  for (const std::string& resource : {address, server}) {
    for (const char* name : {"start", "notify", "monitor"})
      add(action(to, resource, name), decision);
  }
}

base::Result<void> write_history(const std::string& file) {
  const auto database = Database::open(file, Database::Mode::kWrite);
  if (!database) return database.error();
  const Time end = current_time();
  const Time begin = end - std::chrono::days(90);
  (*database)->run("PRAGMA cache_size = -100000");
  return (*database)->transaction([&] {
    merge_stream(**database, {1, "node1", {begin, end}});
    for (int i = 0; i < kIncidents; ++i) {
      write_incident(**database, i, begin + (end - begin) * i / kIncidents);
    }
  });
}

}  // namespace
}  // namespace systole::history

int main(int argc, char** argv) {
  if (argc != 2) return 64;
  const auto written = systole::history::write_history(argv[1]);
  if (!written) std::fprintf(stderr, "%s\n", written.error().message.c_str());
  return written ? 0 : 1;
}
