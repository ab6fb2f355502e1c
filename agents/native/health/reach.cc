// ocf:systole:reach: a node attribute that says whether this node reaches some hosts.

#include <netdb.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "agents/command/check_result.h"
#include "agents/command/shell.h"
#include "agents/command/state_file.h"
#include "agents/native/common/agent.h"
#include "agents/native/common/small_file.h"
#include "agents/native/health/attempt.h"
#include "lib/base/log.h"

namespace systole::health {
namespace {

using base::cat;
using command::State;
using native::Action;
using native::Call;
using native::Exit;
using native::Outcome;
using native::Parameter;
using native::Type;

constexpr std::string_view kName = "reach";
constexpr std::size_t kMostAddresses = 4;

constexpr std::array kParameters = {
    Parameter{.name = "hosts",
              .required = true,
              .summary = "Hosts that must all answer, separated by spaces",
              .description = "A name or an address gets a ping. A URL with tcp, http or https "
                             "gets a connection or a request."},
    Parameter{.name = "attribute",
              .required = true,
              .unique_group = "attribute",
              .summary = "Node attribute for the result"},
    Parameter{.name = "timeout",
              .type = Type::kDuration,
              .default_value = "2s",
              .minimum = 100,
              .summary = "Time limit for one address"},
    Parameter{.name = "fall",
              .type = Type::kInteger,
              .default_value = "4",
              .minimum = 1,
              .summary = "Monitors in a row before the node counts as isolated",
              .description = "Only those count during which another node reaches the hosts."}};

base::Result<std::vector<Target>> read_targets(const Call& call) {
  std::vector<Target> targets;
  for (const std::string_view word : base::split(call.text("hosts"), " ")) {
    const auto target = parse_host_or_url(word);
    if (!target) return native::bad_parameter("hosts", "is invalid: " + target.error().message);
    targets.push_back(*target);
  }
  return targets;
}

std::vector<netlink::IpAddress> addresses_of(const std::string& host) {
  // The name servers are often lost together with the host, and the monitor must not time out.
  ::setenv("RES_OPTIONS", "timeout:1 attempts:1", 0);
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* list = nullptr;
  if (::getaddrinfo(host.c_str(), nullptr, &hints, &list) != 0) return {};
  std::vector<netlink::IpAddress> found;
  for (const addrinfo* each = list; each != nullptr && found.size() < kMostAddresses;
       each = each->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    ::getnameinfo(each->ai_addr, each->ai_addrlen, text.data(), text.size(), nullptr, 0,
                  NI_NUMERICHOST);
    if (const auto address = netlink::IpAddress::parse(text.data())) found.push_back(*address);
  }
  ::freeaddrinfo(list);
  return found;
}

lvs::Verdict reach_all(const Call& call, const std::vector<Target>& targets) {
  for (const Target& target : targets) {
    lvs::Verdict verdict{lvs::Outcome::kFailed, "the name cannot be resolved"};
    for (const netlink::IpAddress& address : addresses_of(target.host)) {
      verdict = attempt(target, address, call.duration("timeout"));
      if (verdict.outcome == lvs::Outcome::kPassed) break;
    }
    if (verdict.outcome == lvs::Outcome::kPassed) continue;
    return {verdict.outcome, cat("Cannot reach ", target.host, ": ", verdict.reason)};
  }
  return {};
}

/// Returns the output. A failure is tolerated: the controller may be restarting, and the next
/// monitor repeats the request.
std::string run_attrd_updater(const Call& call, std::vector<std::string> argv) {
  const std::string_view folder = call.variable("HA_SBIN_DIR");
  argv.insert(argv.begin(), {cat(folder.empty() ? "/usr/sbin" : folder, "/attrd_updater"), "--name",
                             std::string(call.text("attribute"))});
  const command::Answer answer = command::Shell(call).run_program(std::move(argv));
  if (!answer.succeeded()) {
    base::log(base::LogLevel::kWarning, answer.failure("attrd_updater").reason, ", ignoring");
  }
  return answer.out;
}

/// At the first failure this still sees our own value, so that monitor always counts.
bool is_reachable_from_any_node(const Call& call) {
  return run_attrd_updater(call, {"--query", "--all"}).find(cat("value=\"", kReachable, "\"")) !=
         std::string::npos;
}

void warn_if_failed(const base::Result<void>& done) {
  if (!done) base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
}

void publish(const Call& call, const lvs::Verdict& verdict) {
  const bool reached = verdict.outcome == lvs::Outcome::kPassed;
  if (!reached) base::log(base::LogLevel::kWarning, verdict.reason);
  if (verdict.outcome == lvs::Outcome::kInconclusive) return;
  const bool is_worse = !reached && is_reachable_from_any_node(call);
  const std::string path = call.state_file("result");
  const auto before = command::read_check_result(path).value_or(command::CheckResult());
  const auto result = before.after(!is_worse, is_worse ? call.integer("fall") : 1);
  if (result != before) warn_if_failed(command::write_check_result(path, result));
  const std::string_view failure = result.passed ? kUnreachable : kIsolated;
  run_attrd_updater(call, {"--update", std::string(reached ? kReachable : failure)});
}

Outcome validate(const Call& call) {
  const auto targets = read_targets(call);
  if (!targets) return native::misconfigured(targets.error());
  if (call.check_level().value_or(0) < 10) return {};
  const lvs::Verdict verdict = reach_all(call, *targets);
  return {verdict.outcome == lvs::Outcome::kPassed ? Exit::kSuccess : Exit::kGeneric,
          verdict.reason};
}

/// The first monitor sets the attribute.
Outcome start(const Call& call) {
  const auto targets = read_targets(call);
  if (!targets) return native::misconfigured(targets.error());
  return native::outcome_of(command::write_state(call, kName, State::kStarted));
}

Outcome stop(const Call& call) {
  if (call.is_set("attribute")) run_attrd_updater(call, {"--delete"});
  warn_if_failed(native::remove_file(call.state_file("result")));
  return native::outcome_of(command::write_state(call, kName, State::kStopped));
}

Outcome monitor(const Call& call) {
  if (command::read_state(call, kName).value_or(State::kStarted) == State::kStopped) {
    return {Exit::kNotRunning};
  }
  const auto targets = read_targets(call);
  if (!targets) return {Exit::kGeneric, targets.error().message};
  if (!call.is_probe()) publish(call, reach_all(call, *targets));
  return {};
}

constexpr std::array kActions = {Action{"start", command::if_readable<kName, start>},
                                 Action{"stop", command::if_readable<kName, stop>},
                                 Action{.name = "monitor",
                                        .run = command::if_readable<kName, monitor>,
                                        .timeout = "60s",
                                        .interval = "4s",
                                        .depth = "0"},
                                 Action{"validate-all", validate}};

constexpr native::Agent kAgent{
    kName, "Records whether this node reaches other hosts",
    "Runs as a clone, and sets a node attribute to reachable or unreachable. The value becomes "
    "isolated when only other nodes have reached the hosts for several monitors. A host that does "
    "not answer never fails the resource.",
    kParameters, kActions};

}  // namespace
}  // namespace systole::health

int main(int argc, char** argv) {
  return systole::native::run_agent(systole::health::kAgent, argc, argv);
}
