#include "crmd/admin/services/restart_review.h"

#include <unistd.h>

#include "crmd/admin/services/engine.h"
#include "lib/base/strings.h"
#include "lib/model/execution.h"

namespace systole::crmd::services {
namespace {

base::Result<machines::JobResult> read_file_on(Nodes& nodes, const std::string& node,
                                               const Member& member) {
  // Another user would get failed calls of sudo.
  if (::geteuid() != 0) return {base::Errc::kPermission, "only root can do that"};
  const auto cluster = nodes.cluster();
  const auto session = cluster ? (*cluster)->session(node) : cluster.error();
  return session ? (*session)->attempt(agent_job(member, "read-file")) : session.error();
}

}  // namespace

void review_files_before_restart(const cli::Call& call, change::Preview& preview) {
  if (!preview.source.is_local()) return;
  Nodes nodes(call, true, machines::Prompts::kNever);
  for (const prediction::Step& step : preview.prediction.steps) {
    const auto primitive = change::find_resource(preview.configuration.root(), step.configured_id);
    if (!step.interrupts || !primitive) continue;
    const Member member = read_member(*primitive);
    if (!member.traits().is_native || member.traits().identity != "file" || member.is_opaque)
      continue;
    const auto done = read_file_on(nodes, step.action.node, member);
    if (!done) {
      preview.warnings.push_back(base::cat(member.identity(), " was not checked on ",
                                           step.action.node, ": ", done.error().message, "."));
    } else if (done->code != 0 && done->code != static_cast<int>(model::ExitCode::kUnimplemented)) {
      preview.objections.push_back(
          base::cat(member.id, " could not start again (", failure_of(*done), ")"));
    }
  }
}

}  // namespace systole::crmd::services
