// ocf:systole:hooks: runs commands when a node's role for a group changes, as keepalived does.

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <string>
#include <vector>

#include "agents/command/check_result.h"
#include "agents/command/shell.h"
#include "agents/command/state_file.h"
#include "agents/command/vrrp_role.h"
#include "agents/native/common/agent.h"
#include "agents/native/common/file_lock.h"
#include "agents/native/common/small_file.h"
#include "lib/base/log.h"
#include "lib/netlink/links.h"

namespace systole::command {
namespace {

using native::Action;
using native::Call;
using native::Exit;
using native::Outcome;
using native::Parameter;
using native::Type;

constexpr std::string_view kName = "hooks";
/// Version 1 of the file of a role is this line, and a line with the name of the role.
constexpr std::string_view kRoleVersion = "version 1\n";
constexpr int kOwnerPriority = 255;

constexpr std::array kParameters = {
    Parameter{.name = "name",
              .required = true,
              .summary = "Name that the three resources of one group share"},
    Parameter{.name = "position",
              .type = Type::kSelect,
              .choices = "first last clone",
              .required = true,
              .summary = "Place of this resource",
              .description = "first and last: the first and the last member of the group. clone: "
                             "a clone that starts before the group."},
    Parameter{.name = "on_master", .summary = "Command for a node on which the group has started"},
    Parameter{.name = "on_backup",
              .summary = "Command for a node that could run the group, but does not"},
    Parameter{.name = "on_fault", .summary = "Command for a node that cannot run the group"},
    Parameter{.name = "on_stop", .summary = "Command for a node that leaves the cluster"},
    Parameter{.name = "faults",
              .summary = "Results that are a fault",
              .description = "Words ATTRIBUTE=0 or ATTRIBUTE=1. Each names the attribute of a "
                             "resource ocf:systole:check, and the value that is a fault."},
    Parameter{.name = "interfaces", .summary = "Interfaces on which a missing carrier is a fault"},
    Parameter{.name = "priority",
              .type = Type::kInteger,
              .default_value = "100",
              .minimum = 1,
              .maximum = kOwnerPriority,
              .summary = "Priority of the node",
              .description = "The commands get it, with the weights added, as $priority."},
    Parameter{.name = "weights",
              .summary = "Results that change the priority",
              .description = "Words such as ATTRIBUTE=0:-20, which adds -20 while the value is 0."},
    kUserParameter};

/// A word of the parameter `faults` or `weights`.
struct Term {
  std::string_view attribute;
  bool passed = false;
  int weight = 0;
};

bool is_plain_name(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.';
  });
}

/// Nothing if a word is malformed.
std::optional<std::vector<Term>> terms_of(const Call& call, std::string_view parameter) {
  std::vector<Term> terms;
  for (const std::string_view word : base::split(call.text(parameter), " \t\n")) {
    const std::vector<std::string_view> parts = base::split(word, "=:");
    if (parts.size() != (parameter == "weights" ? 3U : 2U)) return std::nullopt;
    const auto weight = base::parse_integer<std::int16_t>(parts.size() == 3 ? parts[2] : "0");
    if (!is_plain_name(parts[0]) || (parts[1] != "0" && parts[1] != "1") || !weight) {
      return std::nullopt;
    }
    terms.push_back({parts[0], parts[1] == "1", *weight});
  }
  return terms;
}

/// Nothing while the check is not running on this node.
std::optional<bool> holds(const Call& call, const Term& term) {
  const auto result = read_check_result(check_result_file(call, term.attribute));
  return result ? std::optional(result->passed == term.passed) : std::nullopt;
}

/// The monitor of an address can notice a lost interface before the interface's check does.
bool lacks_a_carrier(const Call& call) {
  if (!call.is_set("interfaces")) return false;
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return false;
  return std::ranges::any_of(base::split(call.text("interfaces"), " \t\n"), [&](auto name) {
    const auto link = netlink::find_link(*socket, name);
    return link ? !link->carrier : link.error().code == base::Errc::kNotFound;
  });
}

/// A check that is not running counts as a fault, as it does for the rules of the group. A backup
/// keeps its role meanwhile, because the checks also stop when the node shuts down.
Role idle_role(const Call& call, Role role) {
  for (const Term& term : terms_of(call, "faults").value_or(std::vector<Term>())) {
    if (holds(call, term).value_or(role != Role::kBackup)) return Role::kFault;
  }
  return lacks_a_carrier(call) ? Role::kFault : Role::kBackup;
}

std::int64_t effective_priority(const Call& call) {
  std::int64_t priority = call.integer("priority");
  if (priority == kOwnerPriority) return priority;
  for (const Term& term : terms_of(call, "weights").value_or(std::vector<Term>())) {
    if (holds(call, term).value_or(false)) priority += term.weight;
  }
  return std::clamp<std::int64_t>(priority, 1, kOwnerPriority - 1);
}

bool is_shutting_down(const Call& call, Shell& shell) {
  const std::string_view folder = call.variable("HA_SBIN_DIR");
  const Answer answer =
      shell.run_program({base::cat(folder.empty() ? "/usr/sbin" : folder, "/attrd_updater"),
                         "--query", "--name", "shutdown"});
  // The value is the time of the request. It is empty or 0 otherwise.
  constexpr std::string_view kValue = "value=\"";
  const std::size_t at = answer.out.rfind(kValue);
  return answer.succeeded() && at != std::string::npos &&
         answer.out.find_first_of("123456789", at) == at + kValue.size();
}

base::Result<Role> read_role(const std::string& path) {
  const base::Result<std::string> text = native::read_file(path);
  if (!text && text.error().code == base::Errc::kNoSuchFile) return Role::kStopped;
  if (!text) return text.error();
  if (text->starts_with(kRoleVersion)) {
    const std::string_view name = base::trim(std::string_view(*text).substr(kRoleVersion.size()));
    if (const std::optional<Role> role = role_named(name)) return *role;
  }
  return {base::Errc::kProtocol, base::cat("The file ", path, " has no role of version 1")};
}

base::Result<void> write_role(const std::string& path, Role role) {
  if (role == Role::kStopped) return native::remove_file(path);
  return native::replace_file(path, base::cat(kRoleVersion, name_of(role), "\n"));
}

void run_hook(const Call& call, Shell& shell, Role role) {
  const std::string parameter = base::cat("on_", name_of(role));
  if (role == Role::kLeaving || !call.is_set(parameter)) return;
  const Answer answer =
      shell.run(base::cat("priority=", effective_priority(call), "\n", call.text(parameter)));
  if (!answer.succeeded()) {
    base::log(base::LogLevel::kWarning, answer.failure(parameter).reason, ", ignoring");
  }
}

base::Result<void> change_role(const Call& call, RoleEvent event) {
  Shell shell(call);
  const std::string path = base::cat(call.state_directory(), "/systole-role-", call.text("name"));
  // The clone's monitor runs beside the actions of the group.
  const auto lock = native::lock_file(path + ".lock", call.timeout() / 2);
  if (!lock) return lock.error();
  const base::Result<Role> role = read_role(path);
  if (!role) return role.error();
  const bool ends = event == RoleEvent::kReleased && is_shutting_down(call, shell);
  for (const Role next :
       roles_after(*role, event, ends ? Role::kStopped : idle_role(call, *role))) {
    if (auto written = write_role(path, next); !written) return written;
    run_hook(call, shell, next);
  }
  return {};
}

/// A hook must neither keep the addresses down nor, by a failed stop, get the node fenced.
void follow(const Call& call, RoleEvent event) {
  if (!call.check() || !is_plain_name(call.text("name"))) return;
  if (const base::Result<void> changed = change_role(call, event); !changed) {
    base::log(base::LogLevel::kWarning, changed.error().message, ", ignoring");
  }
}

Outcome validate(const Call& call) {
  if (!is_plain_name(call.text("name"))) {
    return native::misconfigured(
        native::bad_parameter("name", "may contain only letters, digits, '_', '-' and '.'"));
  }
  if (!terms_of(call, "faults")) {
    return native::misconfigured(native::bad_parameter("faults", "must be words ATTRIBUTE=0|1"));
  }
  if (!terms_of(call, "weights")) {
    return native::misconfigured(
        native::bad_parameter("weights", "must be words ATTRIBUTE=0|1:WEIGHT"));
  }
  return Shell(call).validate({"on_master", "on_backup", "on_fault", "on_stop"});
}

Outcome start(const Call& call) {
  if (Outcome valid = validate(call); !valid.ok()) return valid;
  if (const auto saved = write_state(call, kName, State::kStarted); !saved) {
    return native::failed(saved.error());
  }
  if (call.text("position") == "clone") follow(call, RoleEvent::kBegins);
  if (call.text("position") == "last") follow(call, RoleEvent::kAcquired);
  return {};
}

bool is_started(const Call& call) {
  return read_state(call, kName).value_or(State::kStarted) != State::kStopped;
}

Outcome stop(const Call& call) {
  if (!is_started(call)) return {};
  if (call.text("position") == "clone") follow(call, RoleEvent::kEnds);
  if (call.text("position") == "last") follow(call, RoleEvent::kLeaves);
  if (call.text("position") == "first") follow(call, RoleEvent::kReleased);
  return native::outcome_of(write_state(call, kName, State::kStopped));
}

Outcome monitor(const Call& call) {
  if (!is_started(call)) return {Exit::kNotRunning};
  if (call.text("position") == "clone" && !call.is_probe()) follow(call, RoleEvent::kPoll);
  return {};
}

constexpr std::array kActions = {
    Action{.name = "start", .run = if_readable<kName, start>, .timeout = "60s"},
    Action{.name = "stop", .run = if_readable<kName, stop>, .timeout = "60s"},
    Action{.name = "monitor",
           .run = if_readable<kName, monitor>,
           .timeout = "60s",
           .interval = "2s",
           .depth = "0"},
    Action{"validate-all", validate}};

constexpr native::Agent kAgent{
    kName, "Runs commands when the role of a node changes",
    "Runs a command when a node becomes the master or a backup of a group, has a fault, or leaves "
    "the cluster, as the notification scripts of keepalived do. A failed command is only logged.",
    kParameters, kActions};

}  // namespace
}  // namespace systole::command

int main(int argc, char** argv) {
  return systole::native::run_agent(systole::command::kAgent, argc, argv);
}
