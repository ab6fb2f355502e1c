// systole mirror convert. The old agent stops DRBD on both nodes before the new one starts it, so
// the two rules for writing alone never meet. After an interruption, a guardian lets the service
// start again with the agent that is configured; the new resource file works with both.

#include "crmd/admin/change/temporary.h"
#include "crmd/admin/cli/mirror/actions.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/mirrors/ends.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirror_command {
namespace {

class Conversion {
 public:
  Conversion(const Invocation& invocation, std::string clone, std::array<mirrors::End, 2> ends)
      : name_(invocation.name),
        application_(invocation.application),
        runner_(invocation.runner),
        clone_(std::move(clone)),
        ends_(std::move(ends)) {}

  base::Result<int> run() {
    base::Result<bool> goes_on = stop();
    if (goes_on && *goes_on) goes_on = start();
    if (!goes_on) return goes_on.error();
    if (!*goes_on) return application_.finish();
    auto code = application_.complete(change::set_temporary({}, clone_, {}));
    if (code) guardian_.dismiss();
    return code;
  }

 private:
  base::Result<bool> stop() {
    auto plan = application_.plan(
        change::set_temporary(application_.timeout(), clone_, {{.is_ban = true}}));
    if (!plan) return plan.error();
    plan->is_temporary = plan->must_settle = true;
    plan->prediction.outages.clear();
    plan->warnings.push_back(
        base::cat("The mirror then starts again with the agent ocf:systole:mirror, and with new "
                  "settings in ",
                  mirrors::resource_path(name_), ". No data are copied."));
    if (was_running() && !ends_[0].state.is_in_sync())
      plan->object({"the copies are not both current"});
    guardian_.add_to(*plan, application_, clone_);
    return application_.run(*std::move(plan), &runner_);
  }

  base::Result<void> write_files() {
    for (const mirrors::End& end : ends_) {
      const auto state = mirrors::read_drbd_state(*end.node, name_);
      if (!state) return state.error();
      if (state->role.empty()) continue;
      return {base::Errc::kBusy, base::cat("the cluster has not stopped the mirror on ",
                                           end.node->name(), "; end any maintenance first")};
    }
    const std::string path = mirrors::resource_path(name_);
    const auto write = [&](std::string description, const mirrors::End& end) {
      return machines::write_step(std::move(description), *end.node, {.path = path, .mode = 0600},
                                  mirrors::for_native_agent(end.text));
    };
    return runner_.run(
        {write(base::cat("Writing ", path, " on both nodes."), ends_[0]), write("", ends_[1])});
  }

  base::Result<bool> start() {
    if (auto written = write_files(); !written) return written.error();
    std::optional<change::TemporaryLocation> home;
    if (was_running()) home = {.node = ends_[0].node->name(), .promoted_role = true};
    const auto steering = change::set_temporary(application_.timeout(), clone_, home);
    const auto edit = [&](xml::Element configuration) {
      const auto done = mirrors::convert_configuration(
          configuration, name_, {ends_[0].node->name(), ends_[1].node->name()});
      return done ? steering.edit(configuration) : done;
    };
    return application_.commit({.edit = edit});
  }

  bool was_running() const { return ends_[0].state.role == "Primary"; }

  const std::string& name_;
  change::Application& application_;
  machines::Runner& runner_;
  std::string clone_;
  std::array<mirrors::End, 2> ends_;
  change::Guardian guardian_;
};

}  // namespace

base::Result<int> convert(const Invocation& invocation) {
  const std::string& name = invocation.name;
  const auto mirror = mirrors::find_mirror(invocation.configuration, name);
  if (mirror && !mirror->is_native && mirror->clone() != name + "-mirror") {
    return {base::Errc::kUnsupported,
            base::cat(name, " was not made by systole service add, and keeps LINBIT's agent")};
  }
  auto ends = mirror ? mirrors::open_ends(invocation.cluster, name) : mirror.error();
  if (!ends) return ends.error();
  bool is_done = mirror->is_native;
  for (const mirrors::End& end : *ends) {
    const std::string text = mirrors::for_native_agent(end.text);
    if (auto fits = mirrors::check_for_native_agent(name, text); !fits) return fits.error();
    is_done = is_done && text == end.text;
  }
  if (is_done) return invocation.application.complete(change::ChangeRequest());
  return Conversion(invocation, mirror->clone(), *std::move(ends)).run();
}

}  // namespace systole::crmd::mirror_command
