#include "crmd/cli/timed_input.h"

#include "lib/base/strings.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/cli/local_time.h"
#include "lib/history/open_source.h"
#include "lib/history/time_text.h"

namespace systole::policy {
namespace {

constexpr int kInputAt = 1000;

base::Result<CibInput> read_past_cib(history::Time time) {
  const auto source = history::open_source();
  if (!source) return source.error();
  const auto text = (*source)->state_at(time);
  if (!text) return text.error();
  auto document = xml::Document::parse(*text);
  if (!document) return document.error();
  const base::Timestamp local =
      cli::local_time(std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count());
  cib_model::ReadOptions options;
  options.now = local.seconds;
  options.utc_offset = local.utc_offset;
  options.explicit_now = true;
  // As for any saved CIB, parameters that differ only in masked secrets count as unchanged.
  options.from_file = true;
  auto snapshot = cib_model::read_snapshot(document->root(), options);
  if (!snapshot) return snapshot.error();
  return CibInput{*std::move(document), std::make_unique<model::Snapshot>(*std::move(snapshot))};
}

}  // namespace

std::vector<cli::Option> timed_input_options() {
  std::vector<cli::Option> options(kInputOptions.begin(), kInputOptions.end());
  options.push_back({kInputAt, "at", 0, cli::Argument::kRequired, "TIME",
                     "Ask about the cluster as it was at TIME, from the history:\n"
                     "an ISO 8601 time, or an age such as 15m or 2h"});
  return options;
}

base::Result<CibInput> read_timed_cib(const cli::CommandLine& line, std::string_view program) {
  const std::optional<std::string> text = line.value(kInputAt);
  if (!text) return read_cib(line, program);
  if (line.has(kInputLive) || line.has(kInputFile) || line.has(kInputPipe) ||
      line.has(kInputDate)) {
    return {base::Errc::kUsage, "--at cannot be combined with -L, -x, -p or -t"};
  }
  const history::Time now = history::current_time();
  const auto time = history::parse_time(*text, now);
  if (!time) return {base::Errc::kUsage, time.error().message};
  if (*time > now) {
    return {base::Errc::kUsage,
            base::cat("'", *text, "' is in the future; use -t to plan for a later time")};
  }
  return read_past_cib(*time);
}

std::string past_heading(const cli::CommandLine& line, const CibInput& input) {
  if (!line.has(kInputAt)) return {};
  return base::cat("As recorded at ", cli::sortable_time_text(input.snapshot->now), "\n\n");
}

}  // namespace systole::policy
