#include "crmd/admin/fences/result_text.h"

#include <vector>

#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/json.h"
#include "lib/cli/table.h"
#include "lib/text/time_text.h"

namespace systole::crmd::fences {
namespace {

using base::cat;
using base::printable;
using cli::Json;
using cli::Tone;
using model::FencePath;
using model::FenceTestTarget;

bool was_timed(const FencePath& path) {
  return path.result != FencePath::Result::kSkipped && path.result != FencePath::Result::kReady;
}

std::string path_table(const model::FenceTest& test, const cli::Terminal& terminal) {
  std::vector<cli::Row> rows = {{"target", "device", "from", "seconds", "result"}};
  for (const FenceTestTarget& target : test.targets) {
    for (const FencePath& path : target.paths) {
      rows.push_back({target.name, path.device, path.executor,
                      was_timed(path) ? text::seconds_text(path.duration) : "-",
                      cat(path.result_name(), path.reason.empty() ? "" : ": ", path.reason)});
    }
  }
  return rows.size() == 1 ? "" : cli::table_text(rows, terminal) + "\n";
}

Tone tone_of(FenceTestTarget::Verdict verdict) {
  if (verdict == FenceTestTarget::Verdict::kWorking) return Tone::kGood;
  return verdict < FenceTestTarget::Verdict::kNoPath ? Tone::kWarning : Tone::kBad;
}

std::string_view verdict_sentence(FenceTestTarget::Verdict verdict) {
  switch (verdict) {
    case FenceTestTarget::Verdict::kWorking:
      return " can be fenced.";
    case FenceTestTarget::Verdict::kDegraded:
      return " can be fenced, but not by every path.";
    case FenceTestTarget::Verdict::kUnknown:
      return " has no known working path; some paths were not tested.";
    case FenceTestTarget::Verdict::kNoPath:
      return " has NO WORKING PATH. If it fails, its resources are not recovered.";
    case FenceTestTarget::Verdict::kUnsafe:
      break;
  }
  return " is UNSAFE: a device would report it as fenced while it runs. Check the device's port.";
}

std::string_view absence_sentence(model::AbsentTester::Reason reason) {
  if (reason == model::AbsentTester::Reason::kOffline) return "it is offline.";
  if (reason == model::AbsentTester::Reason::kNoAnswer) return "its fencer did not answer.";
  return "it runs a release without fence tests.";
}

Json path_json(const FencePath& path) {
  const double seconds = static_cast<double>(path.duration.count()) / 1000;
  return {{"device", path.device},
          {"executor", path.executor},
          {"result", path.result_name()},
          {"duration_seconds", was_timed(path) ? Json(seconds) : Json()},
          {"reason", cli::or_null(path.reason)}};
}

Json target_json(const FenceTestTarget& target) {
  return {{"node", target.name},
          {"verdict", target.verdict_name()},
          {"paths", cli::json_array(target.paths, path_json)}};
}

Json absent_json(const model::AbsentTester& absent) {
  return {{"node", absent.node}, {"reason", absent.reason_name()}};
}

}  // namespace

std::string result_text(const model::FenceTest& test, const cli::Terminal& terminal) {
  std::string out = path_table(test, terminal);
  for (const model::AbsentTester& absent : test.absent) {
    out += cat("Not tested from ", printable(absent.node), ": ", absence_sentence(absent.reason),
               "\n");
  }
  for (const FenceTestTarget& target : test.targets) {
    out += cat(
        terminal.paint(tone_of(target.verdict), cat(target.name, verdict_sentence(target.verdict))),
        "\n");
  }
  return out;
}

std::string result_json(const model::FenceTest& test) {
  const text::Time time{text::Milliseconds(test.time_ms)};
  return cli::json_text({{"version", 1},
                         {"time", cli::or_null(test.id.empty() ? "" : text::utc_text(time))},
                         {"targets", cli::json_array(test.targets, target_json)},
                         {"not_tested_from", cli::json_array(test.absent, absent_json)}});
}

}  // namespace systole::crmd::fences
