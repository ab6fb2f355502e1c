// systole mirror verify.

#include <thread>

#include "crmd/admin/cli/mirror/actions.h"
#include "crmd/admin/cli/mirror/comparison.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/mirrors/ends.h"
#include "lib/base/strings.h"
#include "lib/cli/terminal.h"

namespace systole::crmd::mirror_command {
namespace {

base::Result<mirrors::DrbdState> await_verify(const Invocation& invocation,
                                              const mirrors::End& end) {
  cli::Progress progress;
  const auto deadline = std::chrono::steady_clock::now() + invocation.application.timeout();
  for (;; std::this_thread::sleep_for(std::chrono::seconds(2))) {
    auto state = mirrors::read_drbd_state(*end.node, invocation.name);
    if (!state || !state->is_verifying() || invocation.call.has(change::kNoWait) ||
        std::chrono::steady_clock::now() > deadline) {
      return state;
    }
    progress.update("  " + verify_progress(end), false);
  }
}

}  // namespace

base::Result<int> verify(const Invocation& invocation) {
  const std::string& name = invocation.name;
  change::Application& application = invocation.application;
  const auto mirror = mirrors::find_mirror(invocation.configuration, name);
  if (mirror && !mirror->is_native) {
    return {base::Errc::kUnsupported,
            base::cat(name, " uses LINBIT's agent; first run: systole mirror convert ", name)};
  }
  const auto ends = mirror ? mirrors::open_ends(invocation.cluster, name) : mirror.error();
  if (!ends) return ends.error();
  const mirrors::End& source = ends->front();
  if (auto current = mirrors::require_current(source, name); !current) return current.error();
  auto plan = application.plan({});
  if (!plan) return plan.error();
  plan->has_work = true;
  const std::int64_t sector = read_verify_record(*source.node, name).start_sector();
  const auto sectors = static_cast<std::int64_t>(source.state.size_kib * 2);
  plan->warnings.push_back(
      sector == 0 || sector >= sectors || source.state.is_verifying()
          ? "Both disks are read completely, while the service runs."
          : base::cat("The last comparison stopped at ", sector * 100 / sectors,
                      " %. The rest of both disks is read, while the service runs."));
  plan->steps[change::Phase::kPreparation].emplace_back().run = [&] {
    application.say("Comparing the copies. If you interrupt this command, the comparison goes on.");
    if (source.state.is_verifying()) return base::Result<void>();
    return mirrors::drbdadm(*source.node, name,
                            {"--", base::cat("--start=", sector < sectors ? sector : 0), "verify"});
  };
  const auto begun = application.run(*std::move(plan));
  if (!begun) return begun.error();
  if (!*begun) return application.finish();
  const auto state = await_verify(invocation, source);
  if (!state) return state.error();
  if (!state->is_in_sync() ||
      (!state->is_verifying() && read_verify_record(*source.node, name).position_kib)) {
    return {base::Errc::kIo,
            "the comparison was interrupted; see systole mirror status, and run this command again "
            "to continue it"};
  }
  if (state->out_of_sync_kib > 0) {
    const std::string& standby = ends->back().node->name();
    application.add_difference(base::cat("The copies differ in ", state->out_of_sync_kib,
                                         " KiB. To overwrite these blocks on ", standby,
                                         ", run: systole mirror discard ", name, " ", standby));
  } else {
    application.say(state->is_verifying()
                        ? "The comparison is still running; systole mirror status shows its result."
                        : "The copies are equal.");
  }
  return application.finish();
}

}  // namespace systole::crmd::mirror_command
