#include "crmd/admin/cli/fence/delay.h"

#include <algorithm>

#include "crmd/admin/change/application.h"
#include "crmd/admin/cli/fence/actions.h"
#include "crmd/admin/fences/profiles.h"
#include "crmd/admin/fences/race.h"
#include "crmd/facts/fence_routes.h"
#include "lib/base/strings.h"
#include "lib/text/time_text.h"

namespace systole::crmd::fence_command {
namespace {

base::Result<base::Milliseconds> read_delay(const std::string& text) {
  const auto delay = text::parse_strict_duration(text);
  if (delay && *delay >= std::chrono::seconds(3) && *delay <= std::chrono::hours(1)) return *delay;
  return {base::Errc::kUsage, base::cat("'", text, "' is not a duration from 3s to 1h")};
}

}  // namespace

base::Result<int> set_delay(cli::Call& call) {
  const std::vector<std::string>& arguments = call.arguments();
  if (arguments.size() > 2) return {base::Errc::kUsage, "'delay' takes at most one duration"};
  for (const cli::CommandOption& option :
       {kSecondSupply, kFallback, kPasswordFile, kSecret, kDelay}) {
    if (call.has(option))
      return {base::Errc::kUsage, base::cat("'delay' does not take --", option.name)};
  }
  auto application = change::Application::open(call);
  if (!application) return application.error();
  const auto cib = application->source().read_cib();
  if (!cib) return cib.error();
  if (facts::cluster_nodes(*cib->snapshot).size() > 2) {
    return {base::Errc::kUsage, "this cluster has more than two nodes, and needs no fence delay"};
  }
  const auto corosync = application->source().corosync().value_or({}).value;
  const base::Milliseconds token = corosync.value_or(corosync_conf::Settings()).token;
  const facts::FenceRoutes routes(cib->document.root(), facts::cluster_nodes(*cib->snapshot), {});
  const base::Milliseconds cautious = std::max(fences::cautious_delay(token), routes.turn());
  const base::Result<base::Milliseconds> delay =
      arguments.size() == 2 ? read_delay(arguments[1]) : cautious;
  if (!delay) return delay.error();
  std::vector<std::string> stretched;
  const auto edit = [&](xml::Element configuration) -> base::Result<void> {
    fences::set_race_delay(configuration, *delay);
    stretched = fences::warnings_about_turns(
        {configuration.parent(), facts::cluster_nodes(*cib->snapshot), {}});
    return {};
  };
  auto plan = application->plan({.edit = edit});
  if (!plan) return plan.error();
  report({stretched.empty() ? fences::warnings_about_delay(*delay, token) : stretched, {}}, *plan);
  return application->complete(*std::move(plan));
}

}  // namespace systole::crmd::fence_command
