// ocf:systole:url: fails when a service on this node no longer answers.

#include <unistd.h>

#include <algorithm>
#include <array>

#include "agents/command/check_result.h"
#include "agents/command/shell.h"
#include "agents/command/state_file.h"
#include "agents/native/common/agent.h"
#include "agents/native/common/small_file.h"
#include "agents/native/health/accept_queue.h"
#include "agents/native/health/attempt.h"
#include "lib/base/log.h"
#include "lib/model/start_condition.h"
#include "lib/netlink/route_events.h"

namespace systole::health {
namespace {

using command::State;
using native::Action;
using native::Call;
using native::Exit;
using native::Outcome;
using native::Parameter;
using native::Type;

constexpr std::string_view kName = "url";
constexpr base::Milliseconds kStartPause{500};

constexpr std::array kParameters = {
    Parameter{.name = "url",
              .required = true,
              .summary = "URL of the service",
              .description =
                  "With http and https, the status must be from 200 to 399, or 401. With "
                  "tcp://HOST:PORT, the server must accept a connection."},
    Parameter{.name = "address",
              .default_value = "127.0.0.1",
              .summary = "Address for a URL with a host name",
              .description = "The name is sent to the server, but never resolved."},
    Parameter{.name = "timeout",
              .type = Type::kDuration,
              .default_value = "3s",
              .minimum = 1,
              .summary = "Time limit of one request"},
    Parameter{.name = "fall",
              .type = Type::kInteger,
              .default_value = "3",
              .minimum = 1,
              .summary = "Failed requests in a row before the monitor fails"},
    Parameter{.name = "units",
              .summary = "Units of the service, separated by spaces",
              .description =
                  "The start no longer waits for an answer when one of them has ended after "
                  "the cluster has started it."}};

struct Request {
  Target target;
  netlink::IpAddress address;
  base::Milliseconds timeout;
  std::optional<netlink::IpAddress> service_address;  ///< see model::kAddressParameter
};

base::Result<Request> read_request(const Call& call) {
  const auto target = parse_url(call.text("url"));
  if (!target) return native::bad_parameter("url", "is invalid: " + target.error().message);
  const auto address = netlink::IpAddress::parse(call.text("address"));
  if (!address) return native::bad_parameter("address", "is not an IP address");
  return Request{*target, netlink::IpAddress::parse(target->host).value_or(*address),
                 std::min(call.duration("timeout"), call.timeout() / 3),
                 netlink::IpAddress::parse(call.meta("systole_address"))};
}

lvs::Verdict ask_at(const Request& request, const netlink::IpAddress& address) {
  lvs::Verdict verdict = attempt(request.target, address, request.timeout);
  if (verdict.outcome == lvs::Outcome::kPassed && request.target.protocol == Protocol::kTcp &&
      is_accept_queue_stuck({address, request.target.port}, request.timeout)) {
    return {lvs::Outcome::kFailed, "the server does not accept its connections"};
  }
  return verdict;
}

/// crmsh and pcs change the service's address without the check, whose address then is nobody's.
lvs::Verdict ask(const Request& request) {
  lvs::Verdict verdict = ask_at(request, request.address);
  if (verdict.outcome != lvs::Outcome::kFailed || !request.service_address ||
      request.service_address == request.address) {
    return verdict;
  }
  const auto links = netlink::links_holding(request.address);
  return links && links->empty() ? ask_at(request, *request.service_address) : verdict;
}

Outcome failure(const Call& call, const lvs::Verdict& verdict) {
  // The query may contain a token.
  const std::string_view url = call.text("url");
  return {Exit::kGeneric,
          base::cat("The check of ", url.substr(0, url.find('?')), " failed: ", verdict.reason)};
}

/// The recovery of a unit that has crashed must wait for our start, so the start must end then.
bool has_ended_unit(const Call& call, command::Shell& shell) {
  return std::ranges::any_of(base::split(call.text("units"), " "), [&](std::string_view unit) {
    // Other tools can take a unit out of the group, or put it after the check.
    const std::string drop_in = base::cat("/run/systemd/system/", unit, ".d/", model::kStartDropIn);
    if (access(drop_in.c_str(), F_OK) != 0) return false;
    const std::string state =
        shell.run_program({"/bin/systemctl", "is-active", "--", std::string(unit)}).summary;
    return state == "failed" || state == "inactive";
  });
}

Outcome validate(const Call& call) {
  const auto request = read_request(call);
  return request ? Outcome{} : native::misconfigured(request.error());
}

Outcome start(const Call& call) {
  const auto request = read_request(call);
  if (!request) return native::misconfigured(request.error());
  const auto last = std::chrono::steady_clock::now() + call.timeout() - 3 * request->timeout;
  command::Shell shell(call);
  for (auto verdict = ask(*request); verdict.outcome == lvs::Outcome::kFailed;
       verdict = ask(*request)) {
    if (std::chrono::steady_clock::now() > last || has_ended_unit(call, shell) ||
        !shell.pause(kStartPause)) {
      return failure(call, verdict);
    }
  }
  return native::outcome_of(command::write_state(call, kName, State::kStarted));
}

Outcome stop(const Call& call) {
  const auto removed = native::remove_file(call.state_file("result"));
  return native::outcome_of(removed ? command::write_state(call, kName, State::kStopped) : removed);
}

/// Fails if `verdict` is the last of `fall` failures in a row.
Outcome count(const Call& call, const lvs::Verdict& verdict) {
  const bool passed = verdict.outcome == lvs::Outcome::kPassed;
  if (verdict.outcome != lvs::Outcome::kInconclusive) {
    const std::string path = call.state_file("result");
    const auto before = command::read_check_result(path).value_or(command::CheckResult());
    const auto result = before.after(passed, passed ? 1 : call.integer("fall"));
    // If the count cannot be kept, a tolerated failure could stay hidden for ever.
    const bool is_counted = result == before || command::write_check_result(path, result).ok();
    if (!passed && (!result.passed || !is_counted)) return failure(call, verdict);
  }
  if (!passed) base::log(base::LogLevel::kWarning, failure(call, verdict).reason, ", ignoring");
  return {};
}

Outcome monitor(const Call& call) {
  using Clock = std::chrono::steady_clock;
  if (command::read_state(call, kName).value_or(State::kStarted) == State::kStopped) {
    return {Exit::kNotRunning};
  }
  const auto request = read_request(call);
  if (!request) return {Exit::kGeneric, request.error().message};
  const auto last = Clock::now() + call.timeout() - 3 * request->timeout;
  while (true) {
    const auto begun = Clock::now();
    const lvs::Verdict verdict = ask(*request);
    Outcome outcome = count(call, verdict);
    // Only a slow failure is repeated at once. A refusal may come from a short restart, or from a
    // crash whose recovery waits for this monitor.
    const bool hangs = verdict.outcome == lvs::Outcome::kFailed &&
                       Clock::now() - begun > request->timeout * 9 / 10;
    if (!outcome.ok() || !hangs || Clock::now() > last) return outcome;
  }
}

constexpr std::array kActions = {
    Action{.name = "start", .run = command::if_readable<kName, start>, .timeout = "100s"},
    Action{"stop", command::if_readable<kName, stop>},
    Action{.name = "monitor",
           .run = command::if_readable<kName, monitor>,
           .timeout = "60s",
           .interval = "5s",
           .depth = "0"},
    Action{"validate-all", validate}};

constexpr native::Agent kAgent{
    kName, "Checks that a service answers",
    "Sends a request to a service on this node at each monitor. The start waits for the first "
    "answer. Set the meta attribute container to the resource that a failure should restart.",
    kParameters, kActions};

}  // namespace
}  // namespace systole::health

int main(int argc, char** argv) {
  return systole::native::run_agent(systole::health::kAgent, argc, argv);
}
