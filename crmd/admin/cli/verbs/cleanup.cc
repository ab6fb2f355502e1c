#include <algorithm>
#include <set>
#include <utility>

#include "crmd/admin/change/application.h"
#include "crmd/admin/change/crm_resource.h"
#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/operations.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"

namespace systole::crmd::cleanup_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using change::Preview;

constexpr std::string_view kCleanupHelp =
    "Forgets the failures of RESOURCE, or of all resources, on NODE or on all nodes. The cluster\n"
    "then probes the resources and tries them again. A service includes its companions, such as\n"
    "its mirror.\n"
    "\n"
    "The options, the exit status and the JSON are those of 'systole apply'.";

/// Whose failures to forget. An empty member stands for all.
struct Scope {
  std::set<std::string, std::less<>> resources;
  std::string node;

  bool has_resource(std::string_view id) const {
    return resources.empty() || resources.contains(id.substr(0, id.find_first_of(":#")));
  }
};

/// The resource of a fail count, or of a failed operation; empty for any other element.
std::string_view failed_resource(xml::Element element) {
  constexpr std::string_view kFailCount = "fail-count-";
  if (element.is("lrm_rsc_op") && element.id().ends_with("_last_failure_0")) {
    const bool is_probe =
        element.attribute("operation") == "monitor" && element.attribute_or("interval", "0") == "0";
    const std::string_view code = element.attribute_or("rc-code", "");
    return is_probe && (code == "0" || code == "8") ? "" : element.parent().id();
  }
  const std::string_view name = element.is("nvpair") ? element.attribute_or("name", "") : "";
  if (!name.starts_with(kFailCount)) return "";
  return name.substr(kFailCount.size(), name.find('#') - kFailCount.size());
}

/// A history that ends with the failure is replaced by a probe; an older failure only disappears.
void forget(xml::Element failure) {
  xml::Element history = failure.parent();
  const auto is_same_call = [&](xml::Element other) {
    return other != failure && other.is("lrm_rsc_op") && other.id().ends_with("_last_0") &&
           other.attribute("call-id") == failure.attribute("call-id");
  };
  const auto entries = history.children();
  (std::any_of(entries.begin(), entries.end(), is_same_call) ? history : failure).remove();
}

/// Makes `preview` show the forgotten failures as its changes, and predicts what follows.
Result<void> preview_cleanup(Preview& preview, const Scope& scope) {
  const xml::Document cleaned = preview.cib.clone();
  std::set<std::string> names;
  for (const xml::Element state : cleaned.root().first_child("status").children("node_state")) {
    const std::string node(state.attribute_or("uname", state.id()));
    if (!scope.node.empty() && !base::equal_ignoring_case(scope.node, node)) continue;
    std::vector<xml::Element> failures = change::elements_in(state);
    std::erase_if(failures, [&](xml::Element element) {
      return failed_resource(element).empty() || !scope.has_resource(failed_resource(element));
    });
    for (const xml::Element failure : failures) {
      names.insert(cat(failed_resource(failure), " on ", node));
      forget(failure);
    }
  }
  for (const std::string& name : names) {
    preview.changes.push_back({change::ObjectChange::Kind::kRemoved, "failures", name});
  }
  const auto snapshot = cib_model::read_snapshot(cleaned.root(), preview.read_options);
  if (!snapshot) return snapshot.error();
  const auto unchanged = std::exchange(preview.prediction, prediction::predict(*snapshot));
  if (!names.empty()) {
    preview.background =
        change::take_background(preview.prediction, unchanged, change::edited_resources(preview));
  }
  preview.downtimes.assign(preview.prediction.steps.size(), std::nullopt);
  return {};
}

/// An empty `resource` stands for all.
Result<void> clean_up(cli::Call& call, const std::string& resource) {
  const std::vector<std::string>& arguments = call.arguments();
  std::vector<std::string> words = {"--cleanup"};
  if (!resource.empty()) words.insert(words.end(), {"--force", "--resource", resource});
  if (arguments.size() > 1) words.insert(words.end(), {"--node", arguments[1]});
  const auto errors = change::run_crm_resource(words);
  if (!errors) return errors.error();
  for (const std::string_view line : base::split(*errors, "\n")) {
    if (!line.empty()) call.warn(line);
  }
  return {};
}

/// Returns the ids to clean up. The companions come first, because the service depends on them.
std::vector<std::string> add_service_to_scope(xml::Element configuration, xml::Element resource,
                                              Scope& scope) {
  std::vector<xml::Element> parts = cib::find_companions(configuration, resource.id());
  parts.push_back(resource);
  std::vector<std::string> ids;
  for (const xml::Element part : parts) {
    ids.emplace_back(part.id());
    for (const xml::Element member : change::elements_in(part)) {
      if (!member.id().empty()) scope.resources.emplace(member.id());
    }
  }
  return ids;
}

Result<int> run_cleanup(cli::Call& call) {
  auto application = change::Application::open(call);
  if (!application) return application.error();
  const facts::Source& source = application->source();
  if (!source.is_local() && !call.has(change::kDryRun)) {
    return {Errc::kUsage,
            "a cleanup works only on a node of the cluster; elsewhere, add --dry-run"};
  }
  const std::vector<std::string>& arguments = call.arguments();
  std::vector<std::string> targets = {""};
  auto plan = application->plan({});
  if (!plan) return plan.error();
  const xml::Element configuration = plan->configuration.root();
  Scope scope{{}, arguments.size() > 1 ? arguments[1] : ""};
  if (arguments.size() > 1 && !change::has_node(configuration, scope.node)) {
    return {Errc::kNotFound, cat("the configuration has no node '", scope.node, "'")};
  }
  if (!arguments.empty()) {
    const auto resource = change::find_resource(configuration, arguments[0]);
    if (!resource) return resource.error();
    targets = add_service_to_scope(configuration, *resource, scope);
  }
  if (auto made = preview_cleanup(*plan, scope); !made) return made.error();
  change::object_to_outages(*plan);
  for (const std::string& target : targets)
    plan->steps[change::Phase::kCommit].push_back({.run = [&] { return clean_up(call, target); }});
  return application->complete(*std::move(plan));
}

}  // namespace

cli::Command command() {
  return {.name = "cleanup",
          .summary = "forget the failures of resources, so that the cluster tries them again",
          .usage = "[RESOURCE [NODE]]",
          .max_arguments = 2,
          .options = change::with_verb_options(),
          .help = kCleanupHelp,
          .run = run_cleanup};
}

}  // namespace systole::crmd::cleanup_command
