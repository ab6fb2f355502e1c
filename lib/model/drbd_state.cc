#include "lib/model/drbd_state.h"

#include <algorithm>
#include <array>
#include <utility>

#include "lib/base/strings.h"

namespace systole::model {
namespace {

constexpr auto kLinkNames = std::to_array<std::pair<Link, std::string_view>>({
    {Link::kStandAlone, "StandAlone Unconfigured"},
    {Link::kEstablished, "Connected"},
    {Link::kSyncSource, "StartingSyncS WFBitMapS SyncSource PausedSyncS Ahead"},
    {Link::kSyncTarget, "StartingSyncT WFBitMapT WFSyncUUID SyncTarget PausedSyncT Behind"},
    {Link::kVerifying, "VerifyS VerifyT"},
});

Link link_named(std::string_view name) {
  for (const auto& [link, names] : kLinkNames) {
    if (std::ranges::count(base::split(names, " "), name) > 0) return link;
  }
  return Link::kConnecting;
}

DiskState disk_named(std::string_view name) {
  if (name == "UpToDate") return DiskState::kUpToDate;
  if (name == "Consistent") return DiskState::kConsistent;
  if (name == "Outdated") return DiskState::kOutdated;
  if (name == "Inconsistent") return DiskState::kInconsistent;
  return name == "DUnknown" ? DiskState::kUnknown : DiskState::kDiskless;
}

/// " 0: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----"
DrbdState read_heading(std::string_view line) {
  DrbdState state{.link = link_named(field_of(line, "cs:")),
                  .is_primary = field_of(line, "ro:").starts_with("Primary/"),
                  .is_peer_primary = field_of(line, "ro:").ends_with("/Primary"),
                  .is_suspended = base::split(line, " ").back().starts_with('s')};
  if (const auto disks = base::split(field_of(line, "ds:"), "/"); disks.size() == 2) {
    state.disk = disk_named(disks[0]);
    state.peer_disk = disk_named(disks[1]);
  }
  return state;
}

/// Zero for anything but a number of a plausible size. Commas may separate the thousands.
std::int64_t amount_in(std::string_view text) {
  std::string digits(text);
  std::erase(digits, ',');
  const std::int64_t amount = base::parse_integer<std::int64_t>(digits).value_or(0);
  return amount > 0 && amount < std::int64_t{1} << 42 ? amount : 0;
}

void read_counters(std::string_view line, DrbdState& state) {
  if (const auto kib = base::parse_integer<std::int64_t>(field_of(line, "oos:"))) {
    state.out_of_sync_kib = *kib;
    state.link_kib = amount_in(field_of(line, "ns:")) + amount_in(field_of(line, "nr:"));
  }
  // "finish: 0:01:46 speed: 116,176 (116,176) K/sec"
  if (const auto words = base::split(line, " \t"); words.size() > 3 && words[2] == "speed:")
    state.rate_kib = amount_in(words[3]);
  // "[=>....] sync'ed: 12.5% (280/320)K", or "verified:".
  if (!base::trim(line).starts_with('[')) return;
  const std::string_view rest = line.substr(line.find(':') + 1);
  state.percent =
      base::parse_integer<std::int64_t>(base::trim(rest.substr(0, rest.find('.')))).value_or(0);
  const std::string_view amounts = field_of(rest, "(");
  state.left_kib =
      amount_in(amounts.substr(0, amounts.find('/'))) * (amounts.ends_with('M') ? 1024 : 1);
}

}  // namespace

std::string_view field_of(std::string_view text, std::string_view key) {
  for (const std::string_view word : base::split(text, " \t\n")) {
    if (word.starts_with(key)) return word.substr(key.size());
  }
  return {};
}

std::optional<DrbdState> parse_proc_drbd(std::string_view text, std::int64_t minor) {
  const std::string heading = base::cat(minor, ": cs:");
  std::optional<DrbdState> state;
  for (const std::string_view line : base::split(text, "\n")) {
    if (state && !field_of(line, "cs:").empty()) break;
    if (state) read_counters(line, *state);
    if (base::trim(line).starts_with(heading)) state = read_heading(line);
  }
  return state;
}

void read_event(std::string_view line, DrbdEvents& events) {
  const std::string_view replication = field_of(line, "replication:");
  const std::string_view disk = field_of(line, "disk:");
  if (!replication.empty() && replication != "Off") events.was_linked = true;
  if (link_named(replication) == Link::kVerifying) events.was_verifying = true;
  if (!disk.empty() && disk != "UpToDate") events.was_degraded = true;
  if (field_of(line, "helper:") == "split-brain") events.found_split_brain = true;
}

}  // namespace systole::model
