// The commands that set or remove one attribute: start, stop, drain, resume and maintenance.

#include <algorithm>

#include "crmd/admin/change/application.h"
#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/maintenance.h"
#include "crmd/admin/change/operations.h"
#include "crmd/admin/change/temporary.h"
#include "crmd/admin/cli/verbs/running.h"
#include "crmd/health/judge.h"
#include "crmd/prediction/new_outages.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"

namespace systole::crmd::verbs {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using change::Application;
using change::is_disabled;
using change::kInstance;
using change::kMeta;
using change::Preview;

/// Changes the configuration for one argument of the command.
using Switch = std::function<Result<void>(xml::Element configuration, const std::string& name)>;
/// Adds objections or warnings that concern one argument.
using Scrutiny = std::function<void(Preview&, const std::string& name)>;

/// What must be true for the command to succeed.
enum class Aim : std::uint8_t { kAsPredicted, kRunning };

Result<int> apply_switch(cli::Call& call, const std::vector<std::string>& names, const Switch& edit,
                         const Scrutiny& scrutinize, Aim aim = Aim::kAsPredicted) {
  if (names.empty())
    return {Errc::kUsage, cat("a name is missing; see ", call.program(), " --help")};
  auto application = Application::open(call);
  if (!application) return application.error();
  const auto edit_all = [&](xml::Element configuration) -> Result<void> {
    for (const std::string& name : names) {
      if (auto edited = edit(configuration, name); !edited) return edited;
    }
    return {};
  };
  auto plan = application->plan({.edit = edit_all});
  if (!plan) return plan.error();
  for (const std::string& name : names) scrutinize(*plan, name);
  change::object_to_outages(*plan);
  if (const auto done = application->run(*std::move(plan)); !done) return done.error();
  if (aim == Aim::kRunning) return finish_if_running(call, *application, names);
  return application->finish();
}

Result<void> disable(xml::Element configuration, const std::string& id) {
  const auto resource = change::find_resource(configuration, id);
  if (!resource) return resource.error();
  change::disable_resource(*resource);
  return {};
}

Result<void> enable(xml::Element configuration, const std::string& id) {
  const auto resource = change::find_resource(configuration, id);
  if (!resource) return resource.error();
  // A restart that was cut off by a power failure has left its ban.
  for (const xml::Element member : change::elements_in(*resource)) {
    change::remove_temporary(configuration, member.id());
  }
  std::vector<xml::Element> disabled = change::elements_in(*resource);
  std::erase_if(disabled, [](xml::Element element) { return !is_disabled(element); });
  for (const xml::Element member : disabled) change::remove_value(member, kMeta, "target-role");
  bool inherits = is_disabled(configuration.first_child("rsc_defaults"));
  for (xml::Element above = resource->parent(); above; above = above.parent()) {
    inherits = inherits || is_disabled(above);
  }
  if (inherits) change::set_value(*resource, kMeta, "target-role", "Started");
  return {};
}

/// A service cannot run without its companions. `stop` leaves them running, so that the copies of a
/// mirror stay current.
Result<void> enable_service(xml::Element configuration, const std::string& id) {
  for (const xml::Element companion : cib::find_companions(configuration, id)) {
    if (auto done = enable(configuration, std::string(companion.id())); !done) return done;
  }
  return enable(configuration, id);
}

void say_why_stopped(Preview& preview, const std::string& id) {
  const auto waits = health::waiting_messages(preview.prediction.after, id);
  if (preview.changes.empty()) {
    preview.warnings.push_back(
        cat(id, " is not disabled, but cannot run; see systole explain ", id, "."));
  }
  for (const std::string& message : waits) preview.warnings.push_back(message + ".");
}

void object_unless_running(Preview& preview, const std::string& id) {
  for (const policy::view::Resource& resource : preview.prediction.after.resources) {
    if (resource.id == id && resource.nodes.empty()) say_why_stopped(preview, id);
    if (resource.id != id || resource.should_run()) continue;
    preview.objections.push_back(cat(id, " would stay stopped (see systole explain ", id, ")"));
  }
}

void object_if_running(Preview& preview, const std::string& id) {
  for (const policy::view::Resource& resource : preview.prediction.after.resources) {
    if (resource.id != id || resource.nodes.empty()) continue;
    preview.objections.push_back(cat(id, " would keep running (see systole explain ", id, ")"));
  }
}

void object_if_busy(Preview& preview, const std::string& node) {
  preview.object(prediction::staying_on(preview.prediction.after, node));
}

Result<void> clear_node_value(xml::Element configuration, const std::string& node,
                              std::string_view name) {
  if (!change::has_node(configuration, node)) {
    return {Errc::kNotFound, cat("the configuration has no node '", node, "'")};
  }
  if (const xml::Element entry = change::find_node(configuration, node)) {
    change::remove_value(entry, kInstance, name);
  }
  return {};
}

Result<int> run_resume(cli::Call& call) {
  const auto edit = [](xml::Element configuration, const std::string& node) {
    return clear_node_value(configuration, node, "standby");
  };
  const auto scrutinize = [](Preview& preview, const std::string& name) {
    for (const policy::view::Node& node : preview.prediction.after.nodes) {
      if (!node.standby || !base::equal_ignoring_case(node.name, name)) continue;
      preview.warnings.push_back(
          cat(name,
              " stays drained, because of a rule, a failure or a transient attribute. To "
              "remove the last, run crm_standby --lifetime reboot --delete --node ",
              name));
    }
  };
  return apply_switch(call, call.arguments(), edit, scrutinize);
}

Result<int> run_maintenance(cli::Call& call) {
  std::vector<std::string> names = call.arguments();
  if (names.empty() || (names.front() != "on" && names.front() != "off")) {
    return {Errc::kUsage, "the first argument is 'on' or 'off'"};
  }
  const bool on = names.front() == "on";
  names.erase(names.begin());
  // An unset shell variable must not put the whole cluster in maintenance.
  if (std::ranges::count(names, "") > 0) return {Errc::kUsage, "a name is empty"};
  if (names.empty()) names.emplace_back();
  const auto edit = [on](xml::Element configuration, const std::string& name) {
    return change::set_maintenance(configuration, name, on);
  };
  const auto scrutinize = [on](Preview& preview, const std::string& name) {
    const auto stays = [&](const policy::view::Resource& resource) {
      return resource.configured_id == name && resource.maintenance;
    };
    if (on || std::ranges::none_of(preview.prediction.after.resources, stays)) return;
    preview.warnings.push_back(
        cat(name, " stays in maintenance with its group, its node or the whole cluster."));
  };
  return apply_switch(call, names, edit, scrutinize);
}

cli::Command switch_command(std::string_view name, std::string_view summary, std::string_view usage,
                            std::string_view help, Result<int> (*run)(cli::Call&)) {
  return {.name = name,
          .summary = summary,
          .usage = usage,
          .max_arguments = cli::kAnyNumber,
          .options = change::with_verb_options(),
          .help = help,
          .run = run};
}

}  // namespace
}  // namespace systole::crmd::verbs

namespace systole::crmd::start_command {
cli::Command command() {
  return verbs::switch_command(
      "start", "start resources that were stopped", "RESOURCE...",
      "Removes the target-role Stopped from each resource, its members and its companions, such\n"
      "as its mirror. The exit status is 4 if a resource does not run afterwards.\n"
      "\n"
      "The options, the exit status and the JSON are those of 'systole apply'.",
      [](cli::Call& call) {
        return verbs::apply_switch(call, call.arguments(), verbs::enable_service,
                                   verbs::object_unless_running, verbs::Aim::kRunning);
      });
}
}  // namespace systole::crmd::start_command

namespace systole::crmd::stop_command {
cli::Command command() {
  return verbs::switch_command(
      "stop", "stop resources until 'systole start'", "RESOURCE...",
      "Sets the target-role Stopped. The plan shows what stops with them. The companions of a\n"
      "service keep running, so the copies of its mirror stay current.\n"
      "\n"
      "The options, the exit status and the JSON are those of 'systole apply'.",
      [](cli::Call& call) {
        return verbs::apply_switch(call, call.arguments(), verbs::disable,
                                   verbs::object_if_running);
      });
}
}  // namespace systole::crmd::stop_command

namespace systole::crmd::drain_command {
cli::Command command() {
  return verbs::switch_command(
      "drain", "move all resources off nodes, until 'systole resume'", "NODE...",
      "Sets the attribute 'standby' of each node. A drained node stays a member and keeps its\n"
      "vote. The command refuses if a service could then run nowhere.\n"
      "\n"
      "The options, the exit status and the JSON are those of 'systole apply'.",
      [](cli::Call& call) {
        return verbs::apply_switch(call, call.arguments(), change::put_in_standby,
                                   verbs::object_if_busy);
      });
}
}  // namespace systole::crmd::drain_command

namespace systole::crmd::resume_command {
cli::Command command() {
  return verbs::switch_command(
      "resume", "let drained nodes run resources again", "NODE...",
      "Clears the attribute 'standby' of each node. Resources with stickiness stay where they "
      "are.\n"
      "\n"
      "The options, the exit status and the JSON are those of 'systole apply'.",
      verbs::run_resume);
}
}  // namespace systole::crmd::resume_command

namespace systole::crmd::maintenance_command {
cli::Command command() {
  cli::Command result = verbs::switch_command(
      "maintenance", "stop or resume the management of resources", "on|off [NODE|RESOURCE]...",
      "In maintenance, resources keep running, but the cluster neither monitors nor recovers\n"
      "them. Without a name, the command applies to the whole cluster. A service includes its\n"
      "companions, such as its mirror. Applying a file that omits the maintenance does not end "
      "it.\n"
      "\n"
      "You may then stop, start or move their services by hand. 'off' probes them on all nodes,\n"
      "and goes on from what it finds.\n"
      "\n"
      "The options, the exit status and the JSON are those of 'systole apply'.",
      verbs::run_maintenance);
  result.actions = {
      {"on", "stop monitoring and recovering resources", "[NODE|RESOURCE]...", result.options,
       "The resources keep running, and you may stop, start or move them by hand. Without a\n"
       "name, the command applies to the whole cluster.\n"
       "\n"
       "Example:\n"
       "  Work on a database by hand:\n"
       "    systole maintenance on db"},
      {"off", "manage the resources again", "[NODE|RESOURCE]...", result.options,
       "The cluster probes the resources on all nodes, and goes on from what it finds. Without a\n"
       "name, the command applies to the whole cluster.\n"
       "\n"
       "Example:\n"
       "  Give the database back to the cluster:\n"
       "    systole maintenance off db"}};
  return result;
}
}  // namespace systole::crmd::maintenance_command
