#include "lib/model/witness.h"

#include <algorithm>
#include <array>

#include "lib/model/word_record.h"

namespace systole::model {
namespace {

constexpr std::string_view kWitnessReportVersion = "1";
constexpr auto kWitnessReportFields = std::to_array<WordField<WitnessReport>>({
    {.name = "id", .text = &WitnessReport::id},
    {.name = "trouble", .text = &WitnessReport::trouble},
    {.name = "holder", .text = &WitnessReport::holder},
    {.name = "sole", .flag = &WitnessReport::is_sole},
    {.name = "clear", .flag = &WitnessReport::is_clear},
    {.name = "barred", .flag = &WitnessReport::is_barred},
    {.name = "stale", .flag = &WitnessReport::is_stale},
    {.name = "held", .flag = &WitnessReport::is_held},
    {.name = "hears-peer", .flag = &WitnessReport::hears_peer},
    {.name = "expires", .number = &WitnessReport::expires},
    {.name = "unlisted", .text = &WitnessReport::unlisted},
    {.name = "peer-unleased", .flag = &WitnessReport::is_peer_unleased},
    {.name = "shared-link", .text = &WitnessReport::shared_link},
    {.name = "clone", .flag = &WitnessReport::has_clone},
});

constexpr auto kTroubleClauses = std::to_array<std::pair<std::string_view, std::string_view>>({
    {witness_trouble::kNoGuard, "systole-guard is not running"},
    {witness_trouble::kUnarmed, "the set-up or removal of the witness is unfinished"},
    {witness_trouble::kSilent, "the witness does not answer"},
    {witness_trouble::kRefused, "a certificate or a permission for the witness is not valid"},
    {witness_trouble::kMissing, "the witness has lost its record"},
    {witness_trouble::kRolledBack, "the witness has returned to an older record"},
    {witness_trouble::kReadOnly, "the witness is full, or too slow to write"},
    {witness_trouble::kDisplaced, "another machine uses the witness under this node's name"},
});

}  // namespace

bool WitnessReport::is_listed(std::string_view mirror) const {
  return std::ranges::count(base::split(unlisted, ","), mirror) == 0;
}

std::string to_text(const WitnessReport& report) {
  return write_words<WitnessReport>(kWitnessReportVersion, kWitnessReportFields, report);
}

std::optional<WitnessReport> parse_witness_report(std::string_view text) {
  return read_words<WitnessReport>(kWitnessReportVersion, kWitnessReportFields, text);
}

std::string witness_obstacle(const WitnessReport& report) {
  if (report.is_peer_unleased)
    return "the other node serves without a lease, so only a fence device can stop it";
  if (report.is_sole) return {};
  if (report.is_barred)
    return "the other node was allowed to go on alone, and may still serve or have newer data";
  for (const auto& [trouble, clause] : kTroubleClauses) {
    if (report.trouble == trouble) return std::string(clause);
  }
  if (!report.trouble.empty()) return base::cat("the witness has the fault '", report.trouble, "'");
  return report.is_stale ? "the node has no current copy of a mirror" : "";
}

}  // namespace systole::model
