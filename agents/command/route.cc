// ocf:systole:route: a route or a routing rule beside those of the node.

#include <array>
#include <string>
#include <vector>

#include "agents/command/shell.h"
#include "agents/command/state_file.h"
#include "agents/native/common/agent.h"
#include "lib/base/log.h"

namespace systole::command {
namespace {

using native::Action;
using native::Call;
using native::Exit;
using native::Outcome;
using native::Parameter;
using native::Type;

constexpr std::string_view kName = "route";
/// RTPROT_KEEPALIVED. The kernel deletes only an entry with the given protocol, so an equal entry
/// of the node stays. Filters of routing daemons that name keepalived's routes keep working too.
constexpr const char* kProtocol = "18";

constexpr std::array kParameters = {
    Parameter{.name = "entry",
              .required = true,
              .summary = "The route or rule",
              .description = "The words that follow 'ip route add' or 'ip rule add', such as "
                             "'default via 192.0.2.1'. A rule needs a priority."},
    Parameter{.name = "kind",
              .type = Type::kSelect,
              .default_value = "route",
              .choices = "route rule",
              .summary = "Whether the entry is a route or a rule"},
    Parameter{.name = "family",
              .type = Type::kSelect,
              .default_value = "inet",
              .choices = "inet inet6",
              .summary = "Address family"},
    Parameter{.name = "restore",
              .type = Type::kBoolean,
              .default_value = "true",
              .summary = "Whether the monitor adds a lost entry again"}};

Answer run_ip(const Call& call, const char* verb) {
  std::vector<std::string> argv = {"/usr/bin/env", "LC_ALL=C", "ip", "-family"};
  argv.emplace_back(call.text("family"));
  argv.emplace_back(call.text("kind"));
  argv.insert(argv.end(), {verb, "protocol", kProtocol});
  for (const std::string_view word : base::split(call.text("entry"), " \t\n")) {
    argv.emplace_back(word);
  }
  return Shell(call).run_program(std::move(argv));
}

bool says(const Answer& answer, std::string_view text) {
  return answer.summary.find(text) != std::string::npos;
}

/// Whether `ip` could not ask the kernel at all, or was not allowed to.
bool is_prevented(const Answer& answer) {
  return !answer.problem.ok() || says(answer, "Operation not permitted") ||
         says(answer, "Cannot open netlink socket");
}

/// Whether the kernel has refused the entry, or does not have an interface that it names.
bool is_refused(const Answer& answer) {
  constexpr int kKernelError = 2;  // See ip(8).
  return answer.code == kKernelError || says(answer, "Cannot find device") ||
         says(answer, "Invalid VRF");
}

Outcome syntax_error(const Answer& answer) {
  const base::Error error =
      native::bad_parameter("entry", "is not valid for ip: " + answer.summary);
  // Each node has its own names for tables.
  const bool is_local = says(answer, R"("table" value)") || says(answer, "table ID");
  return {is_local ? Exit::kArgs : Exit::kConfigured, error.message};
}

/// An entry that the kernel refuses, for example while its gateway is unreachable, is no failure.
/// A failure would take the addresses of the group down as well.
Outcome add(const Call& call) {
  // `add` would refuse a route to a destination that the node has, and `replace` would delete that.
  const Answer answer = run_ip(call, call.text("kind") == "route" ? "prepend" : "add");
  if (is_prevented(answer)) return answer.failure("command ip");
  if (answer.code != 0 && !is_refused(answer)) return syntax_error(answer);
  if (answer.code != 0 && !says(answer, "File exists")) {
    base::log(base::LogLevel::kWarning, "Cannot add the ", call.text("kind"), " ",
              call.text("entry"), ": ", answer.summary, ", ignoring");
  }
  return {};
}

Outcome validate(const Call& call) {
  if (call.text("kind") != "rule") return {};
  for (const std::string_view word : base::split(call.text("entry"), " \t\n")) {
    if (word == "priority" || word == "preference" || word == "pref" || word == "order") return {};
  }
  // The kernel would give each addition a new priority, so every monitor would add a copy.
  return native::misconfigured(native::bad_parameter("entry", "needs a priority for a rule"));
}

Outcome start(const Call& call) {
  if (Outcome valid = validate(call); !valid.ok()) return valid;
  if (const auto saved = write_state(call, kName, State::kStarted); !saved) {
    return native::failed(saved.error());
  }
  Outcome added = add(call);
  // Without the program or with a wrong entry nothing was added, so the stop has nothing to do.
  if (!added.ok() && added.exit != Exit::kGeneric) {
    Outcome forgotten = native::outcome_of(write_state(call, kName, State::kStopped));
    if (!forgotten.ok()) return forgotten;
  }
  return added;
}

bool is_started(const Call& call) {
  return read_state(call, kName).value_or(State::kStarted) != State::kStopped;
}

Outcome stop(const Call& call) {
  if (!is_started(call)) return {};
  // Other errors mean that the entry has gone already, alone or with its address or interface.
  if (call.check()) {
    const Answer answer = run_ip(call, "delete");
    if (is_prevented(answer)) return {Exit::kGeneric, answer.failure("command ip").reason};
  }
  return native::outcome_of(write_state(call, kName, State::kStopped));
}

Outcome monitor(const Call& call) {
  if (!is_started(call)) return {Exit::kNotRunning};
  if (call.is_probe() || !call.flag("restore") || !call.check() || !validate(call).ok()) return {};
  const Outcome added = add(call);
  return added.ok() ? added : Outcome{Exit::kGeneric, added.reason};
}

constexpr std::array kActions = {
    Action{"start", if_readable<kName, start>}, Action{"stop", if_readable<kName, stop>},
    Action{.name = "monitor", .run = if_readable<kName, monitor>, .interval = "10s", .depth = "0"},
    Action{"validate-all", validate}};

constexpr native::Agent kAgent{
    kName, "Adds a route or a routing rule",
    "Adds a route or a routing rule with ip(8). It never replaces or removes an entry of the node. "
    "An entry that the kernel refuses is logged, and the monitor tries it again.",
    kParameters, kActions};

}  // namespace
}  // namespace systole::command

int main(int argc, char** argv) {
  return systole::native::run_agent(systole::command::kAgent, argc, argv);
}
