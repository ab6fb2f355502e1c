#include "crmd/admin/cli/mirror/owner_ids.h"

#include "crmd/admin/mirrors/contents.h"
#include "crmd/admin/mirrors/directory.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirror_command {

void plan_owner_ids(const SourceCopy& source, machines::Machine& target, cli::Call& call,
                    change::Plan& plan) {
  const auto owners = mirrors::read_owners(*source.node, source.device, source.disk);
  const auto found = owners ? mirrors::compare_ids(*source.node, target, *owners) : owners.error();
  if (found && found->clauses.empty()) return;
  plan.has_work = true;
  if (!found) {
    plan.objections.push_back("the ids of the files' owners could not be compared: " +
                              found.error().message);
    return;
  }
  // The user usually comes with a package, which also gives it its groups.
  if (found->lacks_user) {
    plan.objections.push_back(
        base::cat(target.name(), " may lack the service's package: ", found->text(target)));
    return;
  }
  plan.warnings.push_back(base::cat("Accounts on ", target.name(), " get other ids, because ",
                                    base::join(found->clauses, ", and "),
                                    ". Units that run with them there are restarted."));
  const auto correct = [&target, &call, commands = found->commands]() -> base::Result<void> {
    for (const std::vector<std::string>& command : commands) {
      // It looks at all local files.
      base::Result<void> done = target.execute({command, "", std::chrono::hours(1)});
      if (done) continue;
      if (!call.has(change::kForce)) return done;
      call.warn(
          base::cat("warning: a failover to ", target.name(), " may fail: ", done.error().message));
    }
    return {};
  };
  plan.steps[change::Phase::kPreparation].push_back({.run = correct});
}

}  // namespace systole::crmd::mirror_command
