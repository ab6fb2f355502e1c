#include "crmd/observer/follow/core/findings.h"

#include <algorithm>
#include <array>

#include "crmd/survey/core/gap.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::observer::follow {
namespace {

using base::cat;
using base::shell_quote;

constexpr std::size_t kMostFindings = 12;
/// More findings share one repair, so that the status shows them as one.
constexpr std::size_t kMostSeparateRepairs = 3;

struct Wording {
  std::string_view name;
  /// It follows the key's title. $S is the source, $T the target, and $D the detail.
  std::string_view text;
};

/// In the order of Reason.
constexpr std::array<Wording, 24> kWordings = {{
    {"equal", "is equal"},
    {"alike", "differs only as it should"},
    {"data", "is written by a service, so it does not follow"},
    {"job", "has a job of no service, so it does not follow"},
    {"package", "differs as the packages of $S and $T have made it"},
    {"not_applicable", "does not follow from $S to $T: $D"},
    {"paused", "was changed on $S, and waits because $D"},
    {"failing", "was changed on $S, and waits because a service is failing there"},
    {"other_package",
     "was changed on $S, and waits until $T has the same version of the package $D"},
    {"follows", "is on its way from $S to $T"},
    {"off", "was changed on $S but not on $T, and follow-changes is off"},
    {"own_behaviour",
     "was changed on $S, and is copied to $T only on request, because it controls the machine "
     "itself"},
    {"large", "was changed on $S, and is too large to follow to $T by itself"},
    {"names_node", "was changed on $S, and does not follow to $T, because it names its own node"},
    {"restless", "is changed back and forth, last on $S, so it no longer follows to $T"},
    {"suspect",
     "was changed on $S just before a service failed there, so it does not follow to $T"},
    {"untested",
     "was changed on $S, where its service does not run and cannot test it, so it does not follow "
     "to $T"},
    {"own_key",
     "is a private file of $T that was replaced on $S, so it may be a key that each node needs for "
     "itself"},
    {"deleted_on_standby",
     "was deleted on $S while that node ran no service, so $T keeps it until you decide"},
    {"older",
     "may have been restored on $S, because it is older than before or on another disk, so it does "
     "not follow to $T"},
    {"package_file_deleted", "belongs to a package, and was deleted on $S but not on $T"},
    {"never_agreed", "differs between $S and $T, which have never agreed on it"},
    {"conflict", "was changed on both $S and $T"},
    {"blocked", "cannot be copied from $S to $T: $D"},
}};
static_assert(kWordings.size() == static_cast<std::size_t>(Reason::kBlocked) + 1);

std::string keep_command(const std::string& node, std::string_view key) {
  return cat("systole files keep --from ", shell_quote(node), key.empty() ? "" : " ",
             key.empty() ? "" : shell_quote(std::string(key)));
}

bool is_reported(const Difference& difference, Now now) {
  const Reason reason = difference.verdict.reason;
  if (reason == Reason::kFailing || reason == Reason::kOtherPackage)
    return now.boot - difference.since >= kLongestHold;
  return reason >= Reason::kOff && now.boot - difference.since >= kConfirmation;
}

/// The reported keys, without those in a folder that is reported for the same reason.
std::vector<Differences::const_iterator> reported_keys(const Replica& replica, bool is_standby,
                                                       Now now) {
  const Differences& all = replica.differences();
  std::vector<Differences::const_iterator> keys;
  for (auto each = all.begin(); each != all.end(); ++each) {
    const Verdict& verdict = each->second.verdict;
    // Only the node that has tried knows of a failed copy.
    if (!is_reported(each->second, now) || replica.is_changing(each->first) ||
        (!is_standby && verdict.reason != Reason::kBlocked))
      continue;
    const auto above = all.find(std::string(folder_of(each->first)));
    if (above == all.end() || above == each || above->second.verdict.reason != verdict.reason ||
        above->second.verdict.advised() != verdict.advised())
      keys.push_back(each);
  }
  std::ranges::stable_sort(keys, std::greater(),
                           [](const auto& each) { return each->second.verdict.reason; });
  return keys;
}

model::ReadinessFinding finding_on(const std::string& key, const Verdict& verdict, bool is_bulk) {
  const auto [rule, subject] = finding_name(key);
  model::ReadinessFinding finding{std::string(rule), std::string(subject), describe(key, verdict)};
  if (verdict.reason == Reason::kBlocked) {
    constexpr std::string_view kAdvice = "; run: ";
    if (const std::size_t at = finding.text.rfind(kAdvice);
        at != std::string::npos && !key.starts_with('/')) {
      finding.repair = finding.text.substr(at + kAdvice.size());
      finding.repair_node = verdict.target;
      finding.text.resize(at);
    }
    return finding;
  }
  const std::string& other = verdict.advises_source ? verdict.target : verdict.source;
  finding.text += cat("; the repair keeps the state of ", verdict.advised(), ", and `",
                      keep_command(other, key), "` that of ", other);
  finding.repair =
      keep_command(verdict.advised(), is_bulk && verdict.reason >= Reason::kOff ? "" : key);
  return finding;
}

void add_findings(const Replica& replica, bool is_standby, Now now,
                  model::ReadinessReport& report) {
  const std::vector<Differences::const_iterator> keys = reported_keys(replica, is_standby, now);
  const std::size_t shown = std::min(keys.size(), kMostFindings);
  for (const auto& each : std::span(keys).first(shown)) {
    report.of_node.push_back(
        finding_on(each->first, each->second.verdict, keys.size() > kMostSeparateRepairs));
  }
  if (keys.size() > shown) {
    report.of_node.back().text +=
        cat("; systole files lists ", keys.size() - shown, " further differences");
  }
}

/// Why the node may lack something that is not reported; empty if it does not.
std::string find_gap(const Replica& replica, Now now) {
  if (replica.recorder().is_overfull())
    return cat(replica.facts().name, " has more than 500,000 files to compare");
  if (replica.is_comparing()) return "the files of the nodes are being compared";
  for (const auto& [name, peer] : replica.peers().all()) {
    if (peer.status.waiting == 0 && peer.is_current()) continue;
    const std::set<std::string>& keys = peer.status.first_waiting;
    return cat(keys.empty() ? "a change" : "a change of " + title_of(*keys.begin()), " on ", name,
               peer.status.waiting > 1 ? " and others have" : " has", " not followed yet");
  }
  for (const auto& [key, difference] : replica.differences()) {
    const Verdict& verdict = difference.verdict;
    if (verdict.reason >= Reason::kPaused && !is_reported(difference, now) &&
        (verdict.target == replica.facts().name || verdict.reason >= Reason::kOff))
      return describe(key, verdict);
  }
  return "";
}

/// Whether the replica reports this finding of a service itself, or is about to repair it.
bool is_taken_over(const Replica& replica, const Scope& of_source,
                   const model::ReadinessFinding& finding, bool has_gap) {
  namespace rule = model::readiness_rule;
  if (finding.rule == rule::kAccountDiffers) return has_gap;
  if (finding.rule != rule::kFileDiffers && finding.rule != rule::kHostDiffers) return false;
  const std::string key = (finding.rule == rule::kHostDiffers ? "host:" : "") + finding.subject;
  if (!replica.recorder().covers(key) || !(has_gap || of_source.covers(key))) return false;
  // A difference that is only listed weighs more if a service is seen to need the file.
  const auto found = replica.differences().find(key);
  return found == replica.differences().end() || found->second.verdict.reason >= Reason::kPaused;
}

}  // namespace

std::string_view name_of_reason(Reason reason) {
  return kWordings[static_cast<std::size_t>(reason)].name;
}

std::string describe(const std::string& key, const Verdict& verdict) {
  std::string_view rest = kWordings[static_cast<std::size_t>(verdict.reason)].text;
  if (verdict.reason == Reason::kNeverAgreed && verdict.detail == "only")
    rest = "exists on $S, but not on $T";
  if (verdict.reason == Reason::kConflict && verdict.detail == "only")
    rest = "was changed on $S, and deleted on $T";
  if (verdict.reason == Reason::kOfPackage && !verdict.detail.empty())
    rest = "belongs to the package $D, which differs between $S and $T";
  std::string text = title_of(key) + " ";
  for (std::size_t at = rest.find('$'); at != std::string_view::npos; at = rest.find('$')) {
    const char name = rest[at + 1];
    text += cat(rest.substr(0, at),
                name == 'S' ? verdict.source : (name == 'T' ? verdict.target : verdict.detail));
    rest.remove_prefix(at + 2);
  }
  return cat(text, rest, verdict.names_node ? ", and it names its own node" : "");
}

void amend_report(const Replica& replica, bool is_standby, Now now,
                  model::ReadinessReport& report) {
  // The other node has an earlier release, so the services' own findings are all there is.
  if (replica.peers().all().empty()) return;
  const std::string gap = find_gap(replica, now);
  for (model::ServiceReadiness& service : report.services) {
    const auto source = replica.peers().all().find(service.source);
    if (source == replica.peers().all().end()) continue;
    std::erase_if(service.findings, [&](const model::ReadinessFinding& each) {
      return is_taken_over(replica, source->second.status.scope, each, !gap.empty());
    });
  }
  if (!gap.empty()) add_gap(gap, report);
  add_findings(replica, is_standby, now, report);
}

}  // namespace systole::observer::follow
