#include "crmd/cli/history/history.h"

#include <array>

#include "crmd/cli/history/follow.h"
#include "crmd/cli/history/report_text.h"
#include "lib/base/strings.h"
#include "lib/history/json.h"
#include "lib/history/open_source.h"
#include "lib/history/time_text.h"

namespace systole::crmd::history_command {
namespace {

using base::cat;
using base::Errc;
using cli::Argument;

enum OptionId : int {
  kSince = 1,
  kUntil,
  kResource,
  kNode,
  kFollow,
  kDetailed,
  kLimit,
  kCursor,
  kFile
};

constexpr std::size_t kDefaultLimit = 50;
constexpr std::size_t kFollowLimit = 10;

constexpr std::array kHistoryOptions = {
    cli::Option{kSince, "since", 's', Argument::kRequired, "TIME",
                "Begin at TIME: an ISO 8601 time, or an age such as 15m, 2h or 7d"},
    cli::Option{kUntil, "until", 'u', Argument::kRequired, "TIME", "End at TIME"},
    cli::Option{kResource, "resource", 'r', Argument::kRequired, "RSC",
                "Show only what concerns this resource or its members"},
    cli::Option{kNode, "node", 'N', Argument::kRequired, "NODE",
                "Show only what concerns this node"},
    cli::Option{kFollow, "follow", 'f', Argument::kNone, "",
                "Keep running, and print new entries as they are recorded"},
    cli::Option{kDetailed, "detailed", 'd', Argument::kNone, "",
                "Show the events and outages of each incident"},
    cli::Option{kLimit, "limit", 'n', Argument::kRequired, "COUNT",
                "Show only the newest COUNT entries; 0 shows all\n"
                "(default: 50, or all with --since)"},
    cli::Option{kCursor, "cursor", 0, Argument::kRequired, "CURSOR",
                "Show the entries before those of an earlier JSON\n"
                "answer, whose next_cursor was CURSOR"},
    cli::Option{kFile, "database", 0, Argument::kRequired, "FILE",
                "Read a copy of a history database"},
};

const std::array kHistoryGroups = {cli::OptionGroup{"", "", "", kHistoryOptions}};

constexpr std::string_view kHistoryHelp =
    "Views:\n"
    "  incidents     failures and moves, one line each, with their downtime (the default)\n"
    "  events        every recorded event\n"
    "  changes       who changed the configuration, with the diff\n"
    "  availability  the downtime of each resource\n"
    "\n"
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

base::Result<std::optional<history::Time>> time_option(const cli::CommandLine& line, int id,
                                                       history::Time now) {
  const std::optional<std::string> text = line.value(id);
  if (!text) return std::optional<history::Time>();
  const auto time = history::parse_time(*text, now);
  if (!time) return {Errc::kUsage, time.error().message};
  return std::optional(*time);
}

base::Result<void> read_paging(const cli::CommandLine& line, history::Query& query) {
  if (!query.since) query.limit = line.has(kFollow) ? kFollowLimit : kDefaultLimit;
  if (const auto text = line.value(kLimit)) {
    const auto limit = base::parse_integer<std::size_t>(*text);
    if (!limit) return {Errc::kUsage, cat("--limit takes a whole number, not '", *text, "'")};
    query.limit = *limit;
  }
  if (const auto text = line.value(kCursor)) {
    const auto cursor = history::parse_cursor(*text);
    if (!cursor) return {Errc::kUsage, cursor.error().message};
    query.cursor = *cursor;
  }
  return {};
}

base::Result<history::Query> read_query(const cli::CommandLine& line) {
  const std::string word = line.arguments.empty() ? "incidents" : line.arguments.front();
  const std::optional<history::View> view = history::view_named(word);
  if (!view || line.arguments.size() > 1) {
    return {Errc::kUsage, cat("unexpected argument '", view ? line.arguments[1] : word,
                              "'; give one of incidents, events, changes and availability, and "
                              "name a resource with --resource")};
  }
  const history::Time now = history::current_time();
  const auto since = time_option(line, kSince, now);
  if (!since) return since.error();
  const auto until = time_option(line, kUntil, now);
  if (!until) return until.error();
  if (*since && **since > until->value_or(now)) {
    return {Errc::kUsage, *until ? "--since is after --until" : "--since is in the future"};
  }
  if (line.has(kFollow) &&
      (*until || line.has(kFile) || line.has(kCursor) || view == history::View::kAvailability)) {
    return {Errc::kUsage,
            "--follow cannot be combined with --until, --cursor, --database or availability"};
  }
  history::Query query{*view, *since, *until, line.value(kResource).value_or(""),
                       line.value(kNode).value_or("")};
  if (auto paging = read_paging(line, query); !paging) return paging.error();
  return query;
}

cli::ExitCode report_failure(cli::Output& output, const base::Error& error) {
  const cli::ExitCode code = cli::fail(output, kProgram, error);
  if (error.code == Errc::kPermission) return cli::ExitCode::kNoPermission;
  if (error.code == Errc::kTimeout) return cli::ExitCode::kDisconnected;
  const bool unreadable = error.code == Errc::kDigestMismatch || error.code == Errc::kVersion;
  return unreadable ? cli::ExitCode::kInvalidData : code;
}

}  // namespace

const cli::Program kProgram{
    .name = "systole history",
    .summary = "systole history - show what happened, why, and how long it took",
    .groups = kHistoryGroups,
    .usage_tail = "[incidents|events|changes|availability]",
    .epilogue = kHistoryHelp,
    .formats = "text (default), json",
    .output_code = cli::ExitCode::kUsage,
};

cli::ExitCode run(const cli::CommandLine& line, cli::Output& output) {
  const cli::OutputFormat format = output.format();
  // The JSON has its own schema, without the envelope of Pacemaker's tools. Errors are always text.
  output.use_format(cli::OutputFormat::kText);
  const auto query = read_query(line);
  if (!query) return report_failure(output, query.error());
  ReportText text(line.has(kDetailed));
  if (line.has(kFollow)) {
    const auto ended = follow(*query, [&](const history::Report& report) {
      output.raw(format == cli::OutputFormat::kJson
                     ? history::report_json(report, history::JsonLayout::kOneLine)
                     : text.entries(report));
      return std::fflush(output.stream()) == 0;
    });
    return ended ? cli::ExitCode::kOk : report_failure(output, ended.error());
  }
  const std::optional<std::string> file = line.value(kFile);
  const auto source = file ? history::open_file(*file) : history::open_source();
  if (!source) return report_failure(output, source.error());
  const auto report = history::run_query(**source, *query);
  if (!report) return report_failure(output, report.error());
  if (format == cli::OutputFormat::kJson) output.raw(history::report_json(*report));
  if (format == cli::OutputFormat::kText) output.raw(text.whole(*report, *query));
  return cli::ExitCode::kOk;
}

}  // namespace systole::crmd::history_command
