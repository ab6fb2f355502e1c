#include "fencing/core/logins.h"

#include <algorithm>

#include "fencing/core/profile.h"
#include "fencing/core/runs.h"
#include "lib/base/strings.h"
#include "lib/model/fence_method.h"

namespace systole::fencing {
namespace {

/// The period of the budget, with a margin.
constexpr milliseconds kLoginPeriod{190000};
constexpr milliseconds kSecondLoginPause{15000};

constexpr std::string_view kOtherCauses[] = {
    "no route to host", "unreachable",           "connection refused", "failed to connect",
    "timed out",        "could not resolve",     "name resolution",    "service not known",
    "certificate",      "plug is not available", "existing name/uuid"};

milliseconds rest_of_pause(const Context& context, const Device& device, milliseconds pause) {
  const std::optional<SteadyTime> last =
      context.state.device_watch.logins.at(account_of(device)).last;
  return last ? std::max(*last + pause - context.input.steady, milliseconds(0)) : milliseconds(0);
}

}  // namespace

std::string account_of(const Device& device) {
  std::string account = device.agent;
  for (const char* name : {"ip", "ipaddr", "ipport", "username", "login", "password", "passwd",
                           "password_script", "identity_file", "ssl_insecure"}) {
    account += base::cat("\n", device.parameter(name));
  }
  return account;
}

bool may_be_refused_login(const ActionResult& result) {
  if (result.status != ExecutionStatus::kError || reports_off(result)) return false;
  const std::string reason = base::to_lower(result.reason);
  return std::ranges::none_of(kOtherCauses, [&](std::string_view cause) {
    return reason.find(cause) != std::string::npos;
  });
}

void note_login(Context& context, const Device& device, const Run& run,
                const ActionResult& result) {
  const bool hangs_at_prompt = result.status == ExecutionStatus::kTimeout &&
                               device.capabilities.awaits_prompt &&
                               std::holds_alternative<RunForMonitor>(run.purpose);
  auto& logins = context.state.device_watch.logins;
  if (result.ok() || reports_off(result)) {
    logins.erase(account_of(device));
  } else if (profile_of(device).login_budget > 0 &&
             (hangs_at_prompt || may_be_refused_login(result))) {
    FailedLogins& failed = logins[account_of(device)];
    failed = {.count = failed.count + 1, .last = context.input.steady, .result = result};
  }
}

int failed_logins(const State& state, const Device& device) {
  const auto found = state.device_watch.logins.find(account_of(device));
  const bool counts =
      found != state.device_watch.logins.end() && profile_of(device).login_budget > 0;
  return counts ? found->second.count : 0;
}

int monitor_login_share(const State& state, const Device& device) {
  const bool is_on_board = model::fence_method(device.agent) == model::FenceMethod::kOnBoard;
  const int users = static_cast<int>(state.configuration.node_ids.size()) - (is_on_board ? 1 : 0);
  return std::max((profile_of(device).login_budget - 1) / std::max(users, 2), 1);
}

milliseconds monitor_login_wait(const Context& context, const Device& device) {
  const int count = failed_logins(context.state, device);
  if (count == 0) return milliseconds(0);
  // A fencing gets the next login.
  if (!context.state.operations.empty()) return kLoginPeriod;
  // The first failure may have been retried at once.
  const int spent = count == 2 ? 2 : 1;
  return rest_of_pause(context, device,
                       spent * kLoginPeriod / monitor_login_share(context.state, device));
}

milliseconds fencing_login_wait(const Context& context, const Device& device) {
  const int count = failed_logins(context.state, device);
  if (count == 0) return milliseconds(0);
  const Profile profile = profile_of(device);
  // Two early retries, and then as many as fit into the rest of the budget.
  const int spare = profile.login_budget - 3;
  if (spare < 1) return rest_of_pause(context, device, kLoginPeriod);
  // A pause after a single hiccup could cost the node its turn.
  if (count == 1 && !profile.has_one_session()) return milliseconds(0);
  if (count == 1) return rest_of_pause(context, device, profile.busy_pause());
  return rest_of_pause(context, device, count == 2 ? kSecondLoginPause : kLoginPeriod / spare);
}

ActionResult postponed_login(const State& state, const Device& device) {
  ActionResult result = state.device_watch.logins.at(account_of(device)).result;
  result.rc = kRcError;
  result.reason += "; the next login waits, to keep the account from being locked";
  return result;
}

void allow_next_logins(State& state) {
  for (auto& [account, failed] : state.device_watch.logins) failed.last.reset();
}

void forgive_busy_refusal(State& state, const Device& device) {
  if (profile_of(device).has_one_session() && failed_logins(state, device) == 1) {
    state.device_watch.logins.erase(account_of(device));
  }
}

}  // namespace systole::fencing
