#include "crmd/core/membership/watchdog.h"

#include <algorithm>
#include <optional>
#include <string>

#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/shutdown.h"
#include "crmd/core/replication/node_names.h"
#include "lib/base/strings.h"
#include "lib/base/watchdog_timeout.h"
#include "lib/cib/properties.h"

namespace systole::crmd {
namespace {

bool others_have_one(const Agreement& agreement, NodeNumber self) {
  const auto& members = agreement.summaries;
  return std::any_of(members.begin(), members.end(), [&](const auto& member) {
    return member.first != self && member.second.has_watchdog;
  });
}

bool is_among(std::string_view names, std::string_view node) {
  const auto list = base::split(names, ", ;\t\n");
  return std::any_of(list.begin(), list.end(), [&](std::string_view name) {
    return base::equal_ignoring_case(name.substr(0, name.find(':')), node);
  });
}

/// Where the device "watchdog" is a resource that names its nodes, the others have no part in it.
/// What it takes from elsewhere (a template, another set) is not looked up: to stay in the cluster
/// by mistake costs less than to leave it.
bool is_counted_on(const Replica& replica, NodeNumber self) {
  const xml::Element configuration = replica.document.root().first_child("configuration");
  const xml::Element device = xml::find(configuration, "primitive", "watchdog");
  if (!device || device.attribute_or("type", "fence_watchdog") != "fence_watchdog") return true;
  bool for_all = !device.attribute("template");
  for (const xml::Element set : device.children("instance_attributes")) {
    for_all = for_all && !set.attribute("id-ref");
    for (const xml::Element pair : set.children("nvpair")) {
      const std::string_view name = pair.attribute_or("name", "");
      if (name != "pcmk_host_list" && name != "pcmk_host_map") continue;
      if (is_among(pair.attribute_or("value", ""), node_name(replica, self))) return true;
      for_all = false;
    }
  }
  return for_all;
}

/// The setting by which the others count on this node's watchdog, as "NAME is VALUE", if any.
std::optional<std::string> watchdog_fencing(const MembershipContext& state) {
  const xml::Element root = state.replica.document.root();
  const auto setting =
      cib::property_setting(root, model::property_named("stonith-watchdog-timeout"));
  if (!setting) return std::nullopt;
  const Milliseconds time = base::parse_watchdog_timeout(setting->value).wait(state.boot.watchdog);
  if (time == Milliseconds::zero() || !cib::property_is_true(root, "stonith-enabled") ||
      !is_counted_on(state.replica, state.self()))
    return std::nullopt;
  return base::cat(setting->spelling, " is ", setting->value);
}

}  // namespace

void check_own_watchdog(const MembershipContext& state) {
  // How long it takes does not matter: the fencers wait accordingly.
  if (state.boot.watchdog > Milliseconds::zero()) return;
  if (state.exiting || state.shutdown.stays_down || !state.agreement.synchronized()) return;
  cib::Version version = state.replica.document.version();
  version.num_updates = 0;
  if (state.shutdown.watchdog_checked == version) return;
  state.shutdown.watchdog_checked = version;
  const auto setting = watchdog_fencing(state);
  if (!setting) return;
  const std::string reason = base::cat(*setting, ", but sbd does not watch this node");
  state.shutdown.stays_down = true;
  if (others_have_one(state.agreement, state.self())) {
    // They could not fence this node, and would wait for that before they start anything.
    state.log(base::LogLevel::kCritical, base::cat(reason, ": this node leaves the cluster"));
    on_shutdown_request(state, {});
    return;
  }
  // All nodes are like this one, most probably: services that were stopped would run nowhere.
  state.exiting = true;
  state.out.push_back(effect::Exit{effect::After::kStayDown, reason});
}

bool may_be_counted_as_reset(const MembershipContext& state) {
  if (state.boot.watchdog == Milliseconds::zero()) return false;
  if (state.replica.quorate && state.quorum.quorate) return false;
  // The last node of a cluster that is stopped node by node has no quorum either.
  const auto is_lost = [](const auto& entry) { return is_gone_without_goodbye(entry.second); };
  return std::ranges::any_of(state.members.peers, is_lost) && watchdog_fencing(state).has_value();
}

}  // namespace systole::crmd
