// ocf:systole:url: fails when a service on this node no longer answers.

#include <algorithm>
#include <array>
#include <ctime>

#include "agents/command/shell.h"
#include "agents/command/state_file.h"
#include "agents/native/common/agent.h"
#include "agents/native/common/small_file.h"
#include "agents/native/health/accept_queue.h"
#include "agents/native/health/activity.h"
#include "agents/native/health/attempt.h"
#include "agents/native/health/cluster_memory.h"
#include "lib/base/log.h"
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
constexpr base::Milliseconds kBetweenSamples{2000};
constexpr base::Milliseconds kSlowestAnswer{30000};
constexpr base::Milliseconds kSlowStart{45000};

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
    Parameter{.name = "unavailable",
              .type = Type::kDuration,
              .default_value = "5min",
              .summary = "Time for which HTTP status 503 is only reported",
              .description = "A maintenance page has this status."},
    Parameter{.name = "units",
              .summary = "Units of the service, separated by spaces",
              .description =
                  "A start gets more time while they use the processor or the disk. The check "
                  "does not fail while one of them is stopped."}};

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

Outcome validate(const Call& call) {
  const auto request = read_request(call);
  return request ? Outcome{} : native::misconfigured(request.error());
}

Outcome try_once(const Call& call) {
  const auto request = read_request(call);
  if (!request) return native::misconfigured(request.error());
  const lvs::Verdict verdict = ask(*request);
  return verdict.outcome == lvs::Outcome::kFailed ? failure(call, verdict) : Outcome{};
}

base::Milliseconds now() {
  return std::chrono::duration_cast<base::Milliseconds>(
      std::chrono::steady_clock::now().time_since_epoch());
}

/// The requests of one start or monitor.
class Checker {
 public:
  Checker(const Call& call, Request request)
      : call_(call),
        request_(std::move(request)),
        last_(now() + call.timeout() - 3 * request_.timeout),
        shell_(call),
        memory_(call, shell_) {}

  /// Waits for the first answer. If waiting longer is better than a failure, the monitor goes on
  /// with that, because a stop, a move and a recovery must wait for the start.
  Outcome start() {
    const std::int64_t begun = std::time(nullptr);
    const std::optional<base::Milliseconds> remembered = memory_.read();
    const base::Milliseconds configured = call_.timeout() - 3 * request_.timeout;
    course_ = {.phase = remembered ? Course::Phase::kStarting : Course::Phase::kUnproven,
               .since = last_ - configured,
               .limit = std::max(configured, remembered.value_or(configured))};
    const base::Milliseconds first = course_.since;
    lvs::Verdict verdict = ask(request_);
    for (; verdict.outcome == lvs::Outcome::kFailed; verdict = ask(request_)) {
      const bool is_last = now() >= last_;
      if (is_last || now() >= std::max(first, course_.sampled_at) + kBetweenSamples) {
        const FailedRequest failed = examine(verdict);
        if (note_failure(course_, failed, tolerance()) == Reaction::kFail) return give_up(verdict);
        if (is_last || failed.activity.has_stopped_unit || memory_.has_failure_after(begun)) break;
      }
      if (!shell_.pause(kStartPause)) break;
    }
    if (verdict.outcome == lvs::Outcome::kPassed) note_pass();
    const auto stored = native::replace_file(path(), to_text(course_));
    return native::outcome_of(stored ? command::write_state(call_, kName, State::kStarted)
                                     : stored);
  }

  Outcome monitor() {
    const std::optional<Course> stored = parse_course(native::read_file(path()).value_or(""));
    course_ = stored.value_or(Course());
    const Outcome outcome = ask_until_decided();
    // A check that an earlier release has started has no record, and has passed.
    if (!stored && outcome.ok()) memory_.write({});
    const bool is_stored = course_ == stored || native::replace_file(path(), to_text(course_)).ok();
    // If the count cannot be kept, a tolerated failure could stay hidden for ever.
    if (!is_stored && course_.failures > 0 && course_.phase != Course::Phase::kUnproven)
      return {Exit::kGeneric, outcome.reason};
    // The result of a probe stays on record until the next restart.
    return outcome.ok() || (outcome.exit == Exit::kDegraded && call_.is_probe()) ? Outcome{}
                                                                                 : outcome;
  }

 private:
  std::string path() const { return call_.state_file("result"); }
  Tolerance tolerance() const { return {call_.integer("fall"), call_.duration("unavailable")}; }

  FailedRequest examine(const lvs::Verdict& verdict) {
    const Activity activity = read_activity(shell_, call_.text("units"), course_.since);
    constexpr std::string_view kStatus = "HTTP status ";
    const int status =
        verdict.reason.starts_with(kStatus)
            ? base::parse_integer<int>(verdict.reason.substr(kStatus.size())).value_or(0)
            : 0;
    return {now(), status == 503, activity, status != 0 && (status < 502 || status > 504),
            status == 403 || status == 429};
  }

  void note_pass() {
    if (course_.phase != Course::Phase::kAnswering) {
      const base::Milliseconds time = now() - course_.since;
      // A slow service will probably be slow again.
      memory_.write(time > kSlowStart ? doubled_limit(time) : base::Milliseconds());
    }
    course_ = after_pass(course_, now());
  }

  Outcome give_up(const lvs::Verdict& verdict) {
    if (course_.phase == Course::Phase::kStarting) memory_.write(doubled_limit(course_.limit));
    return failure(call_, verdict);
  }

  /// On a busy machine, a restart would only add to the load.
  bool answers_slowly() const {
    Request patient = request_;
    patient.timeout = std::min(kSlowestAnswer, last_ - now());
    return is_working(course_, now()) && patient.timeout > request_.timeout &&
           patient.target.protocol != Protocol::kTcp &&
           ask(patient).outcome == lvs::Outcome::kPassed;
  }

  /// A tolerated failure is a success with a reason.
  Outcome ask_until_decided() {
    while (true) {
      const base::Milliseconds begun = now();
      const lvs::Verdict verdict = ask(request_);
      if (verdict.outcome == lvs::Outcome::kPassed) break;
      const bool has_failed = verdict.outcome == lvs::Outcome::kFailed;
      const bool hangs = has_failed && now() - begun > request_.timeout * 9 / 10;
      const FailedRequest failed = has_failed ? examine(verdict) : FailedRequest();
      const Reaction reaction =
          has_failed ? note_failure(course_, failed, tolerance()) : Reaction::kNone;
      if (reaction == Reaction::kFail && hangs && answers_slowly()) break;
      if (reaction == Reaction::kFail) return give_up(verdict);
      const std::string reason = failure(call_, verdict).reason;
      if (failed.is_denied) return {Exit::kDegraded, reason + "; a restart would not help"};
      if (reaction == Reaction::kReport) {
        return {Exit::kDegraded, reason + (course_.phase == Course::Phase::kUnproven
                                               ? "; it has never passed, so it restarts nothing"
                                               : "; the service gets more time")};
      }
      base::log(base::LogLevel::kWarning, reason, ", ignoring");
      // Only a slow failure is repeated at once. A refusal may come from a short restart, or from a
      // crash whose recovery waits for this monitor.
      if (!hangs || course_.failures == 0 || now() > last_) return {Exit::kSuccess, reason};
    }
    note_pass();
    return {};
  }

  const Call& call_;
  const Request request_;
  const base::Milliseconds last_;  ///< no request begins later
  command::Shell shell_;
  ClusterMemory memory_;
  Course course_;
};

Outcome start(const Call& call) {
  const auto request = read_request(call);
  return request ? Checker(call, *request).start() : native::misconfigured(request.error());
}

Outcome stop(const Call& call) {
  const auto removed = native::remove_file(call.state_file("result"));
  return native::outcome_of(removed ? command::write_state(call, kName, State::kStopped) : removed);
}

Outcome monitor(const Call& call) {
  if (command::read_state(call, kName).value_or(State::kStarted) == State::kStopped) {
    command::Shell shell(call);
    ClusterMemory(call, shell).copy_to_this_node();
    return {Exit::kNotRunning};
  }
  const auto request = read_request(call);
  if (!request) return {Exit::kGeneric, request.error().message};
  return Checker(call, *request).monitor();
}

constexpr std::array kActions = {
    Action{.name = "start", .run = command::if_readable<kName, start>, .timeout = "100s"},
    Action{"stop", command::if_readable<kName, stop>},
    Action{.name = "monitor",
           .run = command::if_readable<kName, monitor>,
           .timeout = "60s",
           .interval = "5s",
           .depth = "0"},
    Action{"validate-all", validate}, Action{"try", try_once}};

constexpr native::Agent kAgent{
    kName, "Checks that a service answers",
    "Sends a request to a service on this node at each monitor. The start waits for the first "
    "answer. In a group, a failure restarts the last program before the check, and a second one "
    "all programs. Elsewhere, set the meta attribute container to the resource to restart. A check "
    "that has never passed only reports. The action try sends one request.",
    kParameters, kActions};

}  // namespace
}  // namespace systole::health

int main(int argc, char** argv) {
  return systole::native::run_agent(systole::health::kAgent, argc, argv);
}
