// systole set and systole unset.

#include <algorithm>

#include "crmd/admin/change/operations.h"
#include "crmd/admin/cli/settings/resource_settings.h"
#include "crmd/admin/services/edit_review.h"
#include "lib/base/strings.h"
#include "lib/model/properties.h"

namespace systole::crmd::settings {
namespace {

constexpr std::string_view kSetHelp =
    "TARGET is a service or another resource, a node, 'cluster' for the cluster's properties, or\n"
    "'defaults' for the meta attributes of all resources and the 'timeout' of all operations.\n"
    "Without NAME=VALUE, the command lists the names that TARGET has.\n"
    "\n"
    "For a resource, NAME is a parameter of its agent, a meta attribute, monitor.interval, or a\n"
    "timeout such as start.timeout. For a service, a parameter goes to the member that has it, "
    "and\n"
    "a timeout to all members. The command checks the name and the value, and lets the agent\n"
    "validate the result on each node. --force skips these checks.\n"
    "\n"
    "Examples:\n"
    "  Give a service another address:\n"
    "    systole set web ip=192.0.2.101\n"
    "  Let a database take longer to start:\n"
    "    systole set db-mariadb start.timeout=10min\n"
    "  Set a cluster property:\n"
    "    systole set cluster stonith-timeout=120s\n"
    "\n"
    "The options, the exit status and the JSON are those of 'systole apply'.";

constexpr std::string_view kUnsetHelp =
    "Removes settings, so that their defaults apply. See 'systole set --help' for TARGET and "
    "NAME.\n"
    "\n"
    "Example:\n"
    "  Return to the default timeout of a fencing:\n"
    "    systole unset cluster stonith-timeout\n"
    "\n"
    "The options, the exit status and the JSON are those of 'systole apply'.";

facts::Names default_names() {
  facts::Names names = facts::resource_meta_names();
  names.emplace_back("timeout");
  return names;
}

base::Result<void> assign_default(xml::Element configuration, const change::Assignment& wanted) {
  const std::string_view tag = wanted.name == "timeout" ? "op_defaults" : "rsc_defaults";
  xml::Element section = configuration.first_child(tag);
  const bool is_set = section && change::value_of(section, change::kMeta, wanted.name);
  if (std::ranges::count(default_names(), wanted.name) == 0 && !is_set && !wanted.is_forced) {
    return change::unknown_name("a resource", wanted, default_names());
  }
  if (!section && !wanted.value) return {};
  if (!section) section = configuration.append(tag);
  return change::assign(section, change::kMeta, wanted);
}

base::Error unknown_target(xml::Element configuration, const std::string& target) {
  facts::Names known = {"cluster", "defaults"};
  for (const xml::Element element : change::elements_in(configuration)) {
    if (element.is("node")) known.emplace_back(element.attribute_or("uname", ""));
    if (element.is("primitive") || element.is("group") || element.is("clone"))
      known.emplace_back(element.id());
  }
  const auto intended = facts::intended_name(target, known);
  return {base::Errc::kNotFound,
          base::cat("the configuration has no resource or node '", target, "'",
                    intended ? base::cat("; did you mean ", *intended, "?") : "")};
}

base::Result<void> assign_any(xml::Element configuration, const std::string& target,
                              const change::Assignment& wanted, ResourceSettings& resources) {
  if (!configuration.first_child("crm_config")) {
    return {base::Errc::kPermission, "you may not read the whole configuration"};
  }
  if (target == "cluster") return change::assign_property(configuration, wanted);
  if (target == "defaults") return assign_default(configuration, wanted);
  if (const auto resource = change::find_resource(configuration, target)) {
    return resources.assign_to(*resource, wanted);
  }
  const auto node = change::node_entry(configuration, target);
  return node ? change::assign(*node, change::kInstance, wanted)
              : unknown_target(configuration, target);
}

base::Result<int> list_names(cli::Call& call, const std::string& target) {
  facts::Names names = target == "cluster" ? change::property_names() : default_names();
  if (target != "cluster" && target != "defaults") {
    const auto source = facts::choose_source(call);
    const auto cib = source ? source->read_cib() : source.error();
    if (!cib) return cib.error();
    const xml::Element configuration = cib->document.root().first_child("configuration");
    if (!configuration) return {base::Errc::kPermission, "you may not read the configuration"};
    const auto resource = change::find_resource(configuration, target);
    if (!resource && !change::has_node(configuration, target))
      return unknown_target(configuration, target);
    if (!resource) return {base::Errc::kUsage, "a node takes any attribute; give NAME=VALUE"};
    names = ResourceSettings().names_for(*resource);
  }
  std::ranges::sort(names);
  call.print(base::join(names, "\n") + "\n");
  return 0;
}

base::Result<int> apply_assignments(cli::Call& call,
                                    const std::vector<change::Assignment>& assignments) {
  auto application = change::Application::open(call);
  if (!application) return application.error();
  ResourceSettings resources;
  const auto edit = [&](xml::Element configuration) -> base::Result<void> {
    for (const change::Assignment& each : assignments) {
      if (auto done = assign_any(configuration, call.arguments()[0], each, resources); !done)
        return done;
    }
    return {};
  };
  auto plan = application->plan({.edit = edit});
  if (!plan) return plan.error();
  if (std::ranges::count(assignments, "stonith-enabled", &change::Assignment::name) > 0 &&
      !plan->prediction.after.cluster.fencing_enabled) {
    plan->warnings.emplace_back(
        "Without fencing, a split of the network makes services run twice, which corrupts shared "
        "or mirrored data. For services without such data, prefer systole service add "
        "--stateless.");
  }
  change::object_to_outages(*plan);
  services::EditReview nodes(call, application->source(), services::Reach::kWherePossible);
  return nodes.complete(*application, *std::move(plan));
}

base::Result<std::vector<change::Assignment>> read_assignments(const cli::Call& call,
                                                               bool has_values) {
  std::vector<change::Assignment> assignments;
  for (std::size_t i = 1; i < call.arguments().size(); ++i) {
    const std::string& word = call.arguments()[i];
    const std::size_t equals = word.find('=');
    if (word.empty() || equals == 0 || (equals != std::string::npos) != has_values) break;
    assignments.push_back({word.substr(0, equals),
                           has_values ? std::optional(word.substr(equals + 1)) : std::nullopt,
                           call.has(change::kForce)});
  }
  if (!assignments.empty() && assignments.size() + 1 == call.arguments().size()) return assignments;
  return {base::Errc::kUsage,
          base::cat("name a resource, a node, 'cluster' or 'defaults', and then ",
                    has_values ? "NAME=VALUE" : "the NAME of each setting")};
}

base::Result<int> run_set(cli::Call& call) {
  if (call.arguments().size() == 1 && call.wants_text())
    return list_names(call, call.arguments()[0]);
  const auto assignments = read_assignments(call, true);
  return assignments ? apply_assignments(call, *assignments) : assignments.error();
}

base::Result<int> run_unset(cli::Call& call) {
  const auto assignments = read_assignments(call, false);
  return assignments ? apply_assignments(call, *assignments) : assignments.error();
}

}  // namespace
}  // namespace systole::crmd::settings

namespace systole::crmd::set_command {

cli::Command command() {
  return {.name = "set",
          .summary = "change a parameter, a timeout or a cluster property",
          .usage = "TARGET [NAME=VALUE]...",
          .max_arguments = cli::kAnyNumber,
          .options = change::with_verb_options({machines::kSshUser}),
          .help = settings::kSetHelp,
          .run = settings::run_set};
}

}  // namespace systole::crmd::set_command

namespace systole::crmd::unset_command {

cli::Command command() {
  return {.name = "unset",
          .summary = "return a setting to its default",
          .usage = "TARGET NAME...",
          .max_arguments = cli::kAnyNumber,
          .options = change::with_verb_options({machines::kSshUser}),
          .help = settings::kUnsetHelp,
          .run = settings::run_unset};
}

}  // namespace systole::crmd::unset_command
