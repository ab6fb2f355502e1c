#include "crmd/admin/cli/history/follow.h"
#include "crmd/admin/cli/history/report_text.h"
#include "crmd/facts/source.h"
#include "lib/base/strings.h"
#include "lib/cli/command.h"
#include "lib/history/json.h"
#include "lib/text/time_text.h"

namespace systole::crmd::history_command {
namespace {

using base::cat;
using base::Errc;

constexpr std::size_t kDefaultLimit = 50;
constexpr std::size_t kFollowLimit = 10;

constexpr cli::CommandOption kSince{
    "since", 's', "TIME", "Begin at TIME: an ISO 8601 time, or an age such as 15m, 2h or 7d"};
constexpr cli::CommandOption kUntil{"until", 'u', "TIME", "End at TIME"};
constexpr cli::CommandOption kResource{"resource", 'r', "RSC",
                                       "Show only what concerns this resource or its members"};
constexpr cli::CommandOption kNode{"node", 'N', "NODE", "Show only what concerns this node"};
constexpr cli::CommandOption kFollow{"follow", 'f', "",
                                     "Keep running, and print new entries as they are recorded"};
constexpr cli::CommandOption kDetailed{"detailed", 'd', "",
                                       "Show the events and outages of each incident"};
constexpr cli::CommandOption kLimit{"limit", 'n', "COUNT",
                                    "Show only the newest COUNT entries; 0 shows all\n"
                                    "(default: 50, or all with --since)"};
constexpr cli::CommandOption kCursor{"cursor", 0, "CURSOR",
                                     "Show the entries before those of an earlier JSON\n"
                                     "answer, whose next_cursor was CURSOR"};

constexpr std::string_view kHistoryHelp =
    "Times are shown in local time. Every node has the history of the whole cluster.\n"
    "\n"
    "Examples:\n"
    "  What happened last night?\n"
    "    systole history --since 12h\n"
    "  Every step of what happened to one resource:\n"
    "    systole history --detailed --resource web\n"
    "  Who changed what this week?\n"
    "    systole history changes --since 7d\n"
    "  Print JSON (its schema is /usr/share/systole/schemas/history-1.schema.json):\n"
    "    systole history availability --since 30d --output-as=json\n"
    "\n"
    "Exit status: 0 success, 64 incorrect usage, 65 the database is damaged or too new, 77\n"
    "permission denied, 102 the recorder cannot be reached, 105 there is no history.";

constexpr std::string_view kHistoryIncidentsHelp =
    "An incident is a failure or a change, together with all that the cluster did about it.\n"
    "\n"
    "Example:\n"
    "  Show every step of what happened to one resource:\n"
    "    systole history incidents --detailed --resource web";

constexpr std::string_view kHistoryEventsHelp =
    "Events include changes of the membership, decisions, operations and fencings.\n"
    "\n"
    "Example:\n"
    "  Watch one node:\n"
    "    systole history events --node node2 --follow";

constexpr std::string_view kHistoryChangesHelp =
    "Each change has a version, which 'systole apply --revert' takes.\n"
    "\n"
    "Example:\n"
    "  Show the changes of this week:\n"
    "    systole history changes --since 7d";

constexpr std::string_view kHistoryAvailabilityHelp =
    "Adds up the outages of each resource in the period.\n"
    "\n"
    "Example:\n"
    "  Report on the last 30 days:\n"
    "    systole history availability --since 30d";

std::vector<cli::CommandAction> history_actions() {
  return {
      {"incidents",
       "list failures and moves, with their downtime (the default)",
       "",
       {kSince, kUntil, kResource, kNode, kFollow, kDetailed, kLimit, kCursor, facts::kDatabase},
       kHistoryIncidentsHelp},
      {"events",
       "list every recorded event",
       "",
       {kSince, kUntil, kResource, kNode, kFollow, kLimit, kCursor, facts::kDatabase},
       kHistoryEventsHelp},
      {"changes",
       "show who changed the configuration, with the diff",
       "",
       {kSince, kUntil, kResource, kNode, kFollow, kLimit, kCursor, facts::kDatabase},
       kHistoryChangesHelp},
      {"availability",
       "show the downtime of each resource",
       "",
       {kSince, kUntil, kResource, kNode, facts::kDatabase},
       kHistoryAvailabilityHelp},
  };
}

base::Result<std::optional<history::Time>> time_option(const cli::Call& call,
                                                       const cli::CommandOption& option,
                                                       history::Time now) {
  const std::optional<std::string> text = call.value(option);
  if (!text) return std::optional<history::Time>();
  const auto time = text::parse_time(*text, now);
  if (!time) return {Errc::kUsage, time.error().message};
  return std::optional(*time);
}

base::Result<void> read_paging(const cli::Call& call, history::Query& query) {
  if (!query.since) query.limit = call.has(kFollow) ? kFollowLimit : kDefaultLimit;
  if (const auto text = call.value(kLimit)) {
    const auto limit = base::parse_integer<std::size_t>(*text);
    if (!limit) return {Errc::kUsage, cat("--limit takes a whole number, not '", *text, "'")};
    query.limit = *limit;
  }
  if (const auto text = call.value(kCursor)) {
    const auto cursor = history::parse_cursor(*text);
    if (!cursor) return {Errc::kUsage, cursor.error().message};
    query.cursor = *cursor;
  }
  return {};
}

base::Result<history::Query> read_query(const cli::Call& call) {
  const std::string word = call.arguments().empty() ? "incidents" : call.arguments().front();
  const std::optional<history::View> view = history::view_named(word);
  if (!view) {
    return {Errc::kUsage, cat("unexpected argument '", word,
                              "'; give one of incidents, events, changes and availability, and "
                              "name a resource with --resource")};
  }
  const history::Time now = history::current_time();
  const auto since = time_option(call, kSince, now);
  if (!since) return since.error();
  const auto until = time_option(call, kUntil, now);
  if (!until) return until.error();
  if (*since && **since > until->value_or(now)) {
    return {Errc::kUsage, *until ? "--since is after --until" : "--since is in the future"};
  }
  if (call.has(kFollow) && (*until || call.has(facts::kDatabase) || call.has(kCursor) ||
                            view == history::View::kAvailability)) {
    return {Errc::kUsage,
            "--follow cannot be combined with --until, --cursor, --database or availability"};
  }
  history::Query query{*view, *since, *until, call.value(kResource).value_or(""),
                       call.value(kNode).value_or("")};
  if (auto paging = read_paging(call, query); !paging) return paging.error();
  return query;
}

base::Result<int> run(cli::Call& call) {
  const auto query = read_query(call);
  if (!query) return query.error();
  const auto source = facts::choose_source(call);
  if (!source) return source.error();
  ReportText text(call.has(kDetailed));
  if (call.has(kFollow)) {
    const auto ended = follow(*source, *query, [&](const history::Report& report) {
      return call.print(call.wants_json()
                            ? history::report_json(report, history::JsonLayout::kOneLine)
                            : text.entries(report));
    });
    if (!ended) return ended.error();
    return 0;
  }
  const auto report = read_report(*source, *query);
  if (!report) return report.error();
  call.print(call.wants_json() ? history::report_json(*report)
                               : text.whole(*report, *query, call.terminal()));
  return 0;
}

}  // namespace

cli::Command command() {
  return {.name = "history",
          .summary = "show what happened, why, and how long it took",
          .usage = "[incidents|events|changes|availability]",
          .max_arguments = 1,
          .options = {kSince, kUntil, kResource, kNode, kFollow, kDetailed, kLimit, kCursor,
                      facts::kDatabase},
          .help = kHistoryHelp,
          .run = run,
          .actions = history_actions()};
}

}  // namespace systole::crmd::history_command
