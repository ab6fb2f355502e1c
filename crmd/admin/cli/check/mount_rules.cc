#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/cli/check/facts.h"
#include "crmd/admin/cli/check/fixes.h"
#include "crmd/admin/cli/check/rules.h"
#include "lib/base/strings.h"
#include "lib/model/agent_traits.h"
#include "lib/model/data_journal.h"
#include "policy/status/queries.h"

namespace systole::crmd::check_command {
namespace {

constexpr std::string_view kJournalOption = "data=journal";

/// The mount options with kJournalOption in place of any other journal mode.
std::string with_data_journal(const std::vector<std::string_view>& options) {
  std::vector<std::string> kept;
  for (const std::string_view option : options) {
    if (!option.starts_with("data=")) kept.emplace_back(option);
  }
  kept.emplace_back(kJournalOption);
  return base::join(kept, ",");
}

}  // namespace

Findings find_cyrus_without_journal(const Facts& facts) {
  const policy::Status& status = facts.status;
  std::vector<policy::RscId> mail_services;
  for (const policy::RscId id : facts.primitives) {
    if (model::needs_data_journal(status.resource(id).agent.type))
      mail_services.push_back(policy::top_of(status, id));
  }
  Findings findings;
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& mount = status.resource(id);
    if (!model::traits_of(mount.agent).is_mount_agent() ||
        std::ranges::count(mail_services, policy::top_of(status, id)) == 0) {
      continue;
    }
    const auto parameters = policy::parameters_on(status, id, std::nullopt);
    const std::string type(parameters.value_or("fstype", ""));
    const std::string text(parameters.value_or("options", ""));
    const std::vector<std::string_view> options = base::split(text, ",");
    Finding finding{
        .subject = std::string(mount.base_id),
        .problem = base::cat(mount.base_id, " is configured for Cyrus without the option ",
                             kJournalOption, "."),
        .consequence = "A power cut can make a mailbox unreadable.",
        .fix = "Add the option. This restarts the service once."};
    // Other types include bind mounts, which have the journal of the file system below them.
    if (type == "xfs") {
      finding.fix = "Move the mailboxes to ext4, because xfs has no such option.";
      findings.push_back(finding);
    } else if (type == "ext4" && std::ranges::count(options, kJournalOption) == 0) {
      if (model::with_data_journal(text) != text) {
        finding.consequence =
            "The cluster adds it at each start, but a mount that ran before Cyrus was added lacks "
            "it. A power cut can then make a mailbox unreadable.";
      }
      finding.commands = {set_parameter(mount.base_id, "options", with_data_journal(options))};
      findings.push_back(finding);
    }
  }
  return findings;
}

}  // namespace systole::crmd::check_command
