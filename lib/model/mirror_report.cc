#include "lib/model/mirror_report.h"

#include <array>

#include "lib/model/word_record.h"

namespace systole::model {
namespace {

constexpr std::string_view kMirrorReportVersion = "1";
constexpr auto kMirrorReportFields = std::to_array<WordField<MirrorReport>>({
    {.name = "peer", .text = &MirrorReport::peer},
    {.name = "primary", .flag = &MirrorReport::is_primary},
    {.name = "writes-wait", .flag = &MirrorReport::writes_wait},
    {.name = "wait-limit", .number = &MirrorReport::wait_limit},
    {.name = "needs-consent", .flag = &MirrorReport::needs_consent},
    {.name = "half-copied", .flag = &MirrorReport::is_half_copied},
    {.name = "split-brain", .flag = &MirrorReport::has_split_brain},
    {.name = "stalled", .flag = &MirrorReport::is_stalled},
    {.name = "writes-hang", .flag = &MirrorReport::writes_hang},
    {.name = "frozen", .flag = &MirrorReport::is_frozen},
    {.name = "directory", .text = &MirrorReport::directory},
    {.name = "link-fault", .text = &MirrorReport::link_fault},
    {.name = "peer-address", .text = &MirrorReport::peer_address},
    {.name = "peer-port", .number = &MirrorReport::peer_port},
    {.name = "free", .number = &MirrorReport::free_percent},
    {.name = "low-space", .flag = &MirrorReport::is_low_on_space},
    {.name = "fs-errors", .flag = &MirrorReport::has_file_system_errors},
    {.name = "differing-kib", .number = &MirrorReport::differing_kib},
    {.name = "verifying", .number = &MirrorReport::verify_percent},
    {.name = "verified", .number = &MirrorReport::verified_at},
    {.name = "rate-kib", .number = &MirrorReport::rate_kib},
    {.name = "seconds-left", .number = &MirrorReport::seconds_left},
    {.name = "can-trim", .flag = &MirrorReport::can_trim},
    {.name = "disk", .text = &MirrorReport::disk},
    {.name = "disk-fault", .text = &MirrorReport::disk_fault},
    {.name = "found", .text = &MirrorReport::found_disks},
    {.name = "untested-driver", .text = &MirrorReport::untested_driver},
});

}  // namespace

std::string to_text(const MirrorReport& report) {
  return write_words<MirrorReport>(kMirrorReportVersion, kMirrorReportFields, report);
}

std::optional<MirrorReport> parse_mirror_report(std::string_view text) {
  return read_words<MirrorReport>(kMirrorReportVersion, kMirrorReportFields, text);
}

}  // namespace systole::model
