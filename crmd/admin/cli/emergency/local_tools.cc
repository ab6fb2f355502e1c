#include "crmd/admin/cli/emergency/local_tools.h"

#include <algorithm>

#include "agents/native/common/ping.h"
#include "crmd/admin/machines/machine.h"
#include "crmd/admin/machines/network.h"
#include "lib/base/strings.h"
#include "lib/ocf/answer.h"
#include "lib/process/child.h"

namespace systole::crmd::emergency_command {
namespace {

constexpr std::chrono::seconds kPingPatience{2};

std::string failure_text(const process::Outcome& outcome) {
  if (outcome.end == process::End::kTimedOut) return "it has not ended within its timeout";
  const std::string errors = outcome.err.text();
  const std::string reason = ocf::exit_reason(errors);
  const std::string text = machines::last_lines(reason.empty() ? errors : reason);
  return text.empty() ? base::cat("its agent has ended with the code ", outcome.code) : text;
}

}  // namespace

base::Result<void> LocalTools::run_agent(const ocf::ManualAction& action,
                                         base::Milliseconds timeout, const std::string& cib_file) {
  const auto complete = ocf::with_secrets(action);
  auto command = complete ? ocf::manual_command(*complete) : complete.error();
  if (!command) return command.error();
  command->environment.push_back("CIB_file=" + cib_file);
  // A daemon that the agent starts must outlive the terminal.
  command->leads = process::Leads::kSession;
  const auto outcome = process::run(*command, {.timeout = timeout});
  if (outcome && outcome->end == process::End::kExited && outcome->code == 0) return {};
  return {base::Errc::kIo,
          base::cat("the ", action.action, " of ", action.resource,
                    " has failed: ", outcome ? failure_text(*outcome) : outcome.error().message)};
}

bool LocalTools::answers(const std::string& host) {
  return std::ranges::any_of(machines::resolve(host), [](const std::string& text) {
    const auto address = netlink::IpAddress::parse(text);
    return address && native::ping(*address, kPingPatience, native::PingSize::kSmall).end ==
                          native::PingResult::End::kAnswered;
  });
}

}  // namespace systole::crmd::emergency_command
