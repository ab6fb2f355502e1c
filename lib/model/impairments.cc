#include "lib/model/impairments.h"

#include <algorithm>
#include <array>

#include "lib/base/check.h"
#include "lib/base/strings.h"

namespace systole::model {
namespace {

struct ImpairmentRow {
  Impairment impairment;
  std::string_view name;
  std::string_view text;
};

constexpr auto kImpairmentRows = std::to_array<ImpairmentRow>({
    {Impairment::kProcessorPressure, "processor", "the controller is starved of processor time"},
    {Impairment::kMemoryPressure, "memory", "memory pressure stalls its processes"},
    {Impairment::kNoDescriptors, "descriptors", "the controller has run out of file descriptors"},
    {Impairment::kRunFull, "run", "/run is nearly full"},
    {Impairment::kSharedMemoryFull, "shm", "/dev/shm is nearly full"},
    {Impairment::kLogFileBlocked, "log-file", "writes to the log file are blocked"},
    {Impairment::kSyslogBlocked, "syslog", "writes to syslog are blocked"},
    {Impairment::kRetransmissions, "retransmissions", "Corosync keeps retransmitting messages"},
    {Impairment::kControllerKilled, "controller-killed", "the controller crashed or was killed"},
    {Impairment::kExecutorKilled, "executor-killed", "the executor crashed or was killed"},
    {Impairment::kFencerKilled, "fencer-killed", "the fencer crashed or was killed"},
    {Impairment::kControllerHung, "controller-hung", "the controller hung and was killed"},
    {Impairment::kExecutorHung, "executor-hung", "the executor hung and was killed"},
    {Impairment::kFencerHung, "fencer-hung", "the fencer hung and was killed"},
    {Impairment::kMonitorOverdue, "monitor-overdue",
     "a monitor is overdue, because the executor cannot run it"},
});

const ImpairmentRow& impairment_row(Impairment impairment) {
  const auto* row = std::ranges::find(kImpairmentRows, impairment, &ImpairmentRow::impairment);
  CHECK(row != kImpairmentRows.end());
  return *row;
}

}  // namespace

std::string_view impairment_text(Impairment impairment) {
  return impairment_row(impairment).text;
}

std::string impairments_value(const Impairments& impairments) {
  std::string value;
  for (const Impairment each : impairments) {
    value += base::cat(value.empty() ? "" : " ", impairment_row(each).name);
  }
  return value;
}

Impairments parse_impairments_value(std::string_view value) {
  Impairments impairments;
  for (const std::string_view entry : base::split(value, " ")) {
    const std::string_view name = entry.substr(0, entry.find(','));
    const auto* row = std::ranges::find(kImpairmentRows, name, &ImpairmentRow::name);
    if (row != kImpairmentRows.end()) impairments.insert(row->impairment);
  }
  return impairments;
}

}  // namespace systole::model
