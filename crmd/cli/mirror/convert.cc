// systole mirror convert. The old agent stops DRBD on both nodes before the new one starts it, so
// the two rules for writing alone never meet. After an interruption, a guardian lets the service
// start again with the agent that is configured; the new resource file works with both.

#include "crmd/cli/mirror/actions.h"
#include "crmd/cli/mirror/configured.h"
#include "crmd/cli/mirror/ends.h"
#include "crmd/cli/mirror/resource_file.h"
#include "crmd/cli/verbs/temporary.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirror_command {
namespace {

class Conversion {
 public:
  Conversion(const Invocation& invocation, std::string clone, std::array<End, 2> ends)
      : name_(invocation.name),
        application_(invocation.application),
        steps_(invocation.steps),
        clone_(std::move(clone)),
        ends_(std::move(ends)) {}

  base::Result<int> run() {
    base::Result<bool> goes_on = stop();
    if (goes_on && *goes_on) goes_on = start();
    if (!goes_on) return goes_on.error();
    if (!*goes_on) return application_.finish();
    auto code = application_.complete({.request = verbs::set_temporary({}, clone_, {})});
    if (code) guardian_.dismiss();
    return code;
  }

 private:
  base::Result<bool> stop() {
    const auto review = [&](plan_command::Preview& preview, apply_command::Review& found) {
      preview.is_temporary = true;
      preview.prediction.outages.clear();
      preview.warnings.push_back(
          base::cat("The mirror then starts again with the agent ocf:systole:mirror, and with new "
                    "settings in ",
                    resource_path(name_), ". No data are copied."));
      if (was_running() && !ends_[0].state.is_in_sync()) {
        found.objections.emplace_back("the copies are not both current");
      }
      return base::Result<void>();
    };
    const auto guard = [&](const plan_command::Preview& preview) {
      return guardian_.start(application_, preview, clone_);
    };
    return application_.run(
        {.request = verbs::set_temporary(application_.timeout(), clone_, {{.is_ban = true}}),
         .review = review,
         .prepare = guard,
         .must_settle = true});
  }

  base::Result<void> write_files() {
    for (const End& end : ends_) {
      const auto state = read_drbd_state(*end.node, name_);
      if (!state) return state.error();
      if (state->role.empty()) continue;
      return {base::Errc::kBusy, base::cat("the cluster has not stopped the mirror on ",
                                           end.node->name(), "; end any maintenance first")};
    }
    steps_.change(base::cat("Writing ", resource_path(name_), " on both nodes."));
    base::Result<void> done;
    for (const End& end : ends_) {
      if (done) done = write_resource_file(*end.node, name_, for_native_agent(end.text));
    }
    return done;
  }

  base::Result<bool> start() {
    if (auto written = write_files(); !written) return written.error();
    std::optional<verbs::TemporaryLocation> home;
    if (was_running()) home = {.node = ends_[0].node->name(), .promoted_role = true};
    const auto steering = verbs::set_temporary(application_.timeout(), clone_, home);
    const auto edit = [&](xml::Element configuration) {
      const auto done = convert_configuration(configuration, name_,
                                              {ends_[0].node->name(), ends_[1].node->name()});
      return done ? steering.edit(configuration) : done;
    };
    return application_.run({.request = {.edit = edit}, .must_settle = true});
  }

  bool was_running() const { return ends_[0].state.role == "Primary"; }

  const std::string& name_;
  apply_command::Application& application_;
  nodes::Steps& steps_;
  std::string clone_;
  std::array<End, 2> ends_;
  verbs::Guardian guardian_;
};

}  // namespace

base::Result<int> convert(const Invocation& invocation) {
  const std::string& name = invocation.name;
  const auto mirror = find_mirror(invocation.configuration, name);
  if (mirror && !mirror->is_native && mirror->clone() != name + "-mirror") {
    return {base::Errc::kUnsupported,
            base::cat(name, " was not made by systole service add, and keeps LINBIT's agent")};
  }
  auto ends = mirror ? open_ends(invocation.cluster, name) : mirror.error();
  if (!ends) return ends.error();
  bool is_done = mirror->is_native;
  for (const End& end : *ends) {
    if (auto installed = require_native_agent(*end.node); !installed) return installed.error();
    const std::string text = for_native_agent(end.text);
    if (auto fits = check_for_native_agent(name, text); !fits) return fits.error();
    is_done = is_done && text == end.text;
  }
  if (is_done) return invocation.application.complete({});
  return Conversion(invocation, mirror->clone(), *std::move(ends)).run();
}

}  // namespace systole::crmd::mirror_command
