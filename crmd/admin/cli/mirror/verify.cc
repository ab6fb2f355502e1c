// systole mirror verify.

#include <thread>

#include "crmd/admin/cli/mirror/actions.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/mirrors/ends.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirror_command {
namespace {

base::Result<mirrors::DrbdState> await_verify(const Invocation& invocation,
                                              machines::Machine& node) {
  const auto deadline = std::chrono::steady_clock::now() + invocation.application.timeout();
  for (;; std::this_thread::sleep_for(std::chrono::seconds(2))) {
    auto state = mirrors::read_drbd_state(node, invocation.name);
    if (!state || !state->is_verifying() || invocation.call.has(change::kNoWait) ||
        std::chrono::steady_clock::now() > deadline) {
      return state;
    }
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
  plan->warnings.emplace_back("Both disks are read completely, while the service runs.");
  plan->steps[change::Phase::kPreparation].emplace_back().run = [&] {
    application.say("Comparing the copies. If you interrupt this command, the comparison goes on.");
    if (source.state.is_verifying()) return base::Result<void>();
    return mirrors::drbdadm(*source.node, name, {"--", "--start=0", "verify"});
  };
  const auto begun = application.run(*std::move(plan));
  if (!begun) return begun.error();
  if (!*begun) return application.finish();
  const auto state = await_verify(invocation, *source.node);
  if (!state) return state.error();
  if (!state->is_in_sync()) {
    return {base::Errc::kIo, "the comparison was interrupted; see systole mirror status"};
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
