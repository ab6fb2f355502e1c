#include "crmd/admin/cli/check/switch_rules.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <vector>

#include "lib/base/strings.h"
#include "lib/cib/upgrade/tree.h"
#include "lib/cib/usability.h"
#include "lib/model/properties.h"

namespace systole::crmd::check_command {
namespace {

constexpr std::array<std::string_view, 7> kDisruptiveOperations = {
    "start", "stop", "promote", "demote", "migrate_to", "reload", "reload-agent"};

constexpr std::array<std::string_view, 3> kCertificateSettings = {"PCMK_ca_file", "PCMK_cert_file",
                                                                  "PCMK_key_file"};

Finding unsupported_resource(std::string_view id, std::string_view kind) {
  return {.subject = std::string(id),
          .problem = base::cat(id, " is ", kind, ", which Systole cannot run."),
          .consequence = "The resource is no longer monitored or recovered.",
          .fix = "Replace it with a resource of another kind before you switch.",
          .id = "switch-unsupported",
          .severity = Severity::kError};
}

/// Empty for an action that disturbs nothing.
std::string describe_graph_action(xml::Element action) {
  const std::string_view operation = action.attribute_or("operation", {});
  const std::string_view node = action.attribute_or("on_node", {});
  const xml::Element attributes = action.first_child("attributes");
  if (action.is("crm_event") && operation == "stonith" && attributes) {
    const bool unfences = attributes.attribute("CRM_meta_stonith_action") == "on";
    return base::cat(unfences ? "unfence " : "fence ", node);
  }
  const xml::Element primitive = action.first_child("primitive");
  if (!action.is("rsc_op") || !primitive ||
      std::ranges::count(kDisruptiveOperations, operation) == 0) {
    return "";
  }
  const std::string_view resource = primitive.id().substr(0, primitive.id().find(':'));
  if (operation == "migrate_to" && attributes) {
    return base::cat("migrate ", resource, " to ",
                     attributes.attribute_or("CRM_meta_migrate_target", {}));
  }
  return base::cat(operation.starts_with("reload") ? "reload" : operation, " ", resource, " on ",
                   node);
}

std::string actions_only_in(const std::multiset<std::string>& plan,
                            const std::multiset<std::string>& other) {
  std::vector<std::string> actions;
  std::set_difference(plan.begin(), plan.end(), other.begin(), other.end(),
                      std::back_inserter(actions));
  return base::join(actions, ", ");
}

}  // namespace

Findings find_refusal(const cib::Document& cib) {
  const base::Result<void> usable = cib::check_usable(cib);
  if (usable) return {};
  return {{.subject = "",
           .problem = base::cat("Systole cannot use this CIB: ", usable.error().message, "."),
           .consequence = "No node would join the cluster after the switch.",
           .fix = "Correct the configuration, or use a release of Systole that knows it.",
           .id = "switch-refused",
           .severity = Severity::kError}};
}

Findings find_unsupported_resources(xml::Element cib) {
  Findings findings;
  const xml::Element resources = cib::section_if_any(cib, "resources");
  if (!resources) return findings;
  for (const xml::Element primitive : cib::all_named(resources, "primitive")) {
    const auto name = primitive.attribute("template");
    const xml::Element agent = name ? resources.first_child("template", *name) : primitive;
    const std::string_view standard = agent ? agent.attribute_or("class", {}) : "";
    if (standard != "nagios" && standard != "upstart") continue;
    findings.push_back(unsupported_resource(primitive.id(), base::cat("of the class ", standard)));
  }
  for (const xml::Element bundle : resources.children("bundle")) {
    if (!bundle.first_child("rkt")) continue;
    findings.push_back(unsupported_resource(bundle.id(), "a bundle of rkt containers"));
  }
  return findings;
}

Findings find_ignored_properties(xml::Element cib) {
  constexpr std::string_view kLastFeatureSetWithoutNewNames = "3.20.1";
  Findings findings;
  const xml::Element properties = cib::section_if_any(cib, "crm_config");
  if (!properties || cib::exceeds_feature_set(cib, kLastFeatureSetWithoutNewNames)) return findings;
  for (const xml::Element pair : cib::all_named(properties, "nvpair")) {
    const std::string_view name = pair.attribute_or("name", {});
    const model::Property* property = name.empty() ? nullptr : model::find_property(name);
    if (property == nullptr || property->newer_name != name) continue;
    findings.push_back(
        {.subject = std::string(name),
         .problem = base::cat("Pacemaker before 3.0.2 ignores ", name, "=",
                              pair.attribute_or("value", {}), "."),
         .consequence = base::cat("Systole obeys it, instead of ", property->name, "."),
         .fix = base::cat("Delete it, and set ", property->name, " to the value that you want."),
         .id = "switch-property",
         .severity = Severity::kError});
  }
  return findings;
}

Findings find_unsupported_settings(std::string_view path, std::string_view text) {
  for (const std::string_view line : base::split(text, "\r\n")) {
    const std::size_t equals = line.find('=');
    if (equals == std::string_view::npos) continue;
    const std::string_view name = base::trim(line.substr(0, equals));
    const bool has_value = line.find_first_not_of(" \t\"'", equals + 1) != std::string_view::npos;
    if (!has_value || std::ranges::count(kCertificateSettings, name) == 0) continue;
    return {{.subject = std::string(name),
             .problem = base::cat(path, " sets ", name, ", but Systole does not use certificates."),
             .consequence = "Remote nodes that demand a certificate are lost after the switch.",
             .fix = "Use the shared key /etc/pacemaker/authkey on all nodes before you switch.",
             .id = "switch-unsupported",
             .severity = Severity::kError}};
  }
  return {};
}

std::multiset<std::string> disruptive_actions(xml::Element graph) {
  std::multiset<std::string> actions;
  for (const xml::Element synapse : graph.children("synapse")) {
    for (const xml::Element set : synapse.children("action_set")) {
      for (const xml::Element action : set.children())
        actions.insert(describe_graph_action(action));
    }
  }
  actions.erase("");
  return actions;
}

Findings find_plan_difference(const PlanPair& plans) {
  if (plans.pacemaker == plans.systole) return {};
  const bool is_now = plans.lost_node.empty();
  std::string problem = is_now
                            ? std::string("The plans for the cluster as it is differ.")
                            : base::cat("The plans for the loss of ", plans.lost_node, " differ.");
  if (const std::string ours = actions_only_in(plans.systole, plans.pacemaker); !ours.empty()) {
    problem += base::cat(" Only Systole would ", ours, ".");
  }
  if (const std::string theirs = actions_only_in(plans.pacemaker, plans.systole); !theirs.empty()) {
    problem += base::cat(" Only Pacemaker would ", theirs, ".");
  }
  return {{.subject = plans.lost_node,
           .problem = problem,
           .consequence = is_now ? "This happens when you end maintenance mode after the switch."
                                 : "A failover ends differently after the switch.",
           .fix = "Ask \"systole explain\" for the reason. Stickiness or a location constraint "
                  "settles a tie.",
           .id = is_now ? "switch-plan" : "switch-failover",
           .severity = is_now ? Severity::kError : Severity::kWarning}};
}

}  // namespace systole::crmd::check_command
