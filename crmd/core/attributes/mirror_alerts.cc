#include "crmd/core/attributes/mirror_alerts.h"

#include <array>
#include <cstdint>

#include "lib/base/strings.h"
#include "lib/model/mirror_report.h"

namespace systole::crmd {
namespace {

using model::MirrorReport;

struct MirrorAlarm {
  enum class Subject : std::uint8_t { kCopy, kBothCopies, kMount };

  std::string_view task;
  bool (*holds)(const MirrorReport&);
  Subject subject;
  std::string_view begun;
  std::string_view ended;
};

constexpr std::array kMirrorAlarms = {
    MirrorAlarm{"mirror-writes-wait", [](const MirrorReport& r) { return r.writes_wait; },
                MirrorAlarm::Subject::kCopy, "writes wait because the other copy is lost",
                "writes no longer wait"},
    MirrorAlarm{"mirror-stalled", [](const MirrorReport& r) { return r.is_stalled; },
                MirrorAlarm::Subject::kCopy, "the disk has stalled",
                "the disk is no longer stalled"},
    MirrorAlarm{"mirror-needs-consent", [](const MirrorReport& r) { return r.needs_consent; },
                MirrorAlarm::Subject::kCopy, "the copy may lack writes, and waits for your consent",
                "the copy no longer waits for consent"},
    MirrorAlarm{"mirror-split-brain", [](const MirrorReport& r) { return r.has_split_brain; },
                MirrorAlarm::Subject::kBothCopies, "the copies have a split brain",
                "the split brain has ended"},
    MirrorAlarm{"mirror-copies-differ", [](const MirrorReport& r) { return r.differing_kib > 0; },
                MirrorAlarm::Subject::kBothCopies, "the copies differ",
                "the copies no longer differ"},
    MirrorAlarm{"mirror-low-space", [](const MirrorReport& r) { return r.is_low_on_space; },
                MirrorAlarm::Subject::kMount, "the file system is nearly full",
                "the file system has enough space again"},
    MirrorAlarm{"mirror-file-system-errors",
                [](const MirrorReport& r) { return r.has_file_system_errors; },
                MirrorAlarm::Subject::kMount, "the file system has errors",
                "the file system no longer has errors"},
};

/// A problem that the node can no longer see may still exist, so that is not an all-clear.
std::string end_of_alarm(const MirrorAlarm& alarm, const std::optional<MirrorReport>& now) {
  if (now && (alarm.subject != MirrorAlarm::Subject::kMount || now->free_percent))
    return std::string(alarm.ended);
  return base::cat(now ? "unmounted" : "stopped", ", so it no longer reports that ", alarm.begun);
}

}  // namespace

std::vector<ConfigurationAlert> mirror_alerts(const MirrorReportChange& change) {
  const MirrorReport before = model::parse_mirror_report(change.before).value_or(MirrorReport());
  const MirrorReport peer = model::parse_mirror_report(change.of_peer).value_or(MirrorReport());
  const std::optional<MirrorReport> after = model::parse_mirror_report(change.after);
  std::vector<ConfigurationAlert> alerts;
  for (const MirrorAlarm& alarm : kMirrorAlarms) {
    const bool holds = after && alarm.holds(*after);
    if (holds == alarm.holds(before)) continue;
    if (alarm.subject == MirrorAlarm::Subject::kBothCopies && alarm.holds(peer)) continue;
    const std::string text =
        holds ? base::cat(alarm.begun, "; see systole status") : end_of_alarm(alarm, after);
    alerts.push_back({change.node, change.node_id, base::cat(alarm.task, holds ? "" : "-ended"),
                      base::cat("Mirror ", change.mirror, " on ", change.node, ": ", text)});
  }
  return alerts;
}

}  // namespace systole::crmd
