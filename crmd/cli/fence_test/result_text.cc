#include "crmd/cli/fence_test/result_text.h"

#include <algorithm>

#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/history/json_writer.h"
#include "lib/history/time_text.h"

namespace systole::crmd::fence_test_command {
namespace {

using base::cat;
using base::printable;
using history::JsonWriter;
using model::FencePath;
using model::FenceTestTarget;

bool was_timed(const FencePath& path) {
  return path.result != FencePath::Result::kSkipped && path.result != FencePath::Result::kReady;
}

std::string path_table(const model::FenceTest& test) {
  using Row = std::array<std::string, 5>;
  std::vector<Row> rows = {{"target", "device", "from", "seconds", "result"}};
  for (const FenceTestTarget& target : test.targets) {
    for (const FencePath& path : target.paths) {
      rows.push_back(
          {printable(target.name), printable(path.device), printable(path.executor),
           was_timed(path) ? history::seconds_text(path.duration) : "-",
           cat(path.result_name(), path.reason.empty() ? "" : ": ", printable(path.reason))});
    }
  }
  if (rows.size() == 1) return "";
  std::array<std::size_t, 4> widths{};
  for (const Row& row : rows) {
    for (std::size_t i = 0; i < widths.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string out;
  for (const Row& row : rows) {
    for (std::size_t i = 0; i < widths.size(); ++i) {
      out += cat(row[i], std::string(widths[i] - row[i].size() + 2, ' '));
    }
    out += cat(row.back(), "\n");
  }
  return out + "\n";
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

void write_path(JsonWriter& json, const FencePath& path) {
  json.begin_object();
  json.key("device").text(path.device);
  json.key("executor").text(path.executor);
  json.key("result").text(path.result_name());
  json.key("duration_seconds");
  was_timed(path) ? json.number(static_cast<double>(path.duration.count()) / 1000) : json.null();
  json.key("reason").text_or_null(path.reason);
  json.end_object();
}

void write_target(JsonWriter& json, const FenceTestTarget& target) {
  json.begin_object();
  json.key("node").text(target.name);
  json.key("verdict").text(target.verdict_name());
  json.key("paths").list(target.paths, write_path);
  json.end_object();
}

void write_absent(JsonWriter& json, const model::AbsentTester& absent) {
  json.begin_object();
  json.key("node").text(absent.node);
  json.key("reason").text(absent.reason_name());
  json.end_object();
}

}  // namespace

std::string result_text(const model::FenceTest& test) {
  std::string out = path_table(test);
  for (const model::AbsentTester& absent : test.absent) {
    out += cat("Not tested from ", printable(absent.node), ": ", absence_sentence(absent.reason),
               "\n");
  }
  for (const FenceTestTarget& target : test.targets) {
    out += cat(printable(target.name), verdict_sentence(target.verdict), "\n");
  }
  return out;
}

std::string result_json(const model::FenceTest& test) {
  const history::Time time{history::Milliseconds(test.time_ms)};
  JsonWriter json(history::JsonLayout::kIndented);
  json.begin_object();
  json.key("version").integer(1);
  json.key("time").text_or_null(test.id.empty() ? "" : history::utc_text(time));
  json.key("targets").list(test.targets, write_target);
  json.key("not_tested_from").list(test.absent, write_absent);
  json.end_object();
  return std::move(json).finish();
}

}  // namespace systole::crmd::fence_test_command
