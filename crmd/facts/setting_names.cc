#include "crmd/facts/setting_names.h"

#include <algorithm>
#include <numeric>

#include "lib/base/strings.h"

namespace systole::crmd::facts {
namespace {

Names names_in(std::string_view text) {
  const auto words = base::split(text, " ");
  return {words.begin(), words.end()};
}

/// The number of insertions, deletions, replacements and swaps of neighbours between two names.
std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> before(b.size() + 1);
  std::vector<std::size_t> previous(b.size() + 1);
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 1; i <= a.size(); ++i) {
    before.swap(previous);
    previous.swap(row);
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t replaced = previous[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      row[j] = std::min({previous[j] + 1, row[j - 1] + 1, replaced});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) {
        row[j] = std::min(row[j], before[j - 2] + 1);
      }
    }
  }
  return row.back();
}

}  // namespace

const Names& resource_meta_names() {
  static const Names kNames = names_in(
      "allow-migrate allow-unhealthy-nodes clone-max clone-min clone-node-max collocated container "
      "container-attribute-target critical description event-driven failure-timeout "
      "fails-alone failure-policy fence-answer-time fence-login-budget fence-power-off-time "
      "fence-sessions "
      "globally-unique interleave "
      "is-managed maintenance master-max master-node-max migration-threshold multiple-active "
      "notify optional ordered priority promotable promoted-max promoted-node-max provides "
      "remote-addr "
      "remote-allow-migrate remote-connect-timeout remote-node remote-port requires "
      "resource-stickiness restart-type stateless target-role writes-only-to-mirror");
  return kNames;
}

const Names& operation_meta_names() {
  static const Names kNames = names_in(
      "description enabled event-driven interval interval-origin on-fail record-pending role "
      "start-delay "
      "timeout");
  return kNames;
}

Names cluster_parameters(bool of_fence_device) {
  if (!of_fence_device) return names_in("trace_ra trace_file trace_dir OCF_CHECK_LEVEL");
  Names names = names_in(
      "action priority provides stonith-timeout pcmk_host_argument pcmk_host_map pcmk_host_list "
      "pcmk_host_check pcmk_delay_max pcmk_delay_base pcmk_action_limit");
  for (const std::string& action : names_in("reboot off on list monitor status")) {
    for (const char* setting : {"action", "timeout", "retries"}) {
      names.push_back(base::cat("pcmk_", action, "_", setting));
    }
  }
  return names;
}

std::string with_underscores(std::string_view name) {
  std::string out(name);
  std::replace(out.begin(), out.end(), '-', '_');
  return out;
}

std::optional<std::string> intended_name(std::string_view name, const Names& known) {
  const std::string plain = with_underscores(base::to_lower(name));
  std::optional<std::string> best;
  std::size_t bound = name.size() < 8 ? 2 : 3;
  for (const std::string& candidate : known) {
    if (plain.size() > candidate.size() + bound) continue;
    const std::size_t distance = edit_distance(plain, with_underscores(base::to_lower(candidate)));
    if (distance >= bound) continue;
    bound = distance;
    best = candidate;
  }
  return best;
}

}  // namespace systole::crmd::facts
