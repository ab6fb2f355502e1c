#include <algorithm>

#include "crmd/admin/cli/check/fixes.h"
#include "crmd/admin/cli/check/rules.h"
#include "crmd/facts/setting_names.h"
#include "lib/base/strings.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;
using facts::intended_name;
using facts::Names;
using facts::operation_meta_names;
using facts::resource_meta_names;
using facts::with_underscores;

bool is_among(const Names& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

/// The Python fence agents take '-' for '_' in the names of their own parameters.
bool is_same_parameter(const policy::Resource& resource, std::string_view a, std::string_view b) {
  return a == b || (resource.is_fence_device() && with_underscores(a) == with_underscores(b));
}

/// Whether a set of the resource or of its parents has the parameter, under whatever rule.
bool is_configured(const Facts& facts, const policy::Resource& resource, std::string_view name) {
  for (const model::ResourceConfig* config = resource.config;;
       config = &facts.snapshot().resource(*config->parent)) {
    for (const model::AttributeSet& set : config->parameters) {
      const auto is_it = [&](const model::NameValue& pair) {
        return is_same_parameter(resource, pair.name, name);
      };
      if (std::any_of(set.values.begin(), set.values.end(), is_it)) return true;
    }
    if (!config->parent) return false;
  }
}

/// Renames a pair, unless its set already has the right name.
void correct_name(const Facts& facts, const model::AttributeSet& set, std::string_view name,
                  const std::string& intended, Finding& finding) {
  const bool duplicate = model::find_value(set.values, intended) != nullptr;
  finding.fix = duplicate ? cat("Remove it; ", intended, " is set too.")
                          : cat("Rename it to ", intended, ".");
  finding.commands = {duplicate ? delete_pair(facts, set, name)
                                : rename_pair(facts, set, name, intended)};
}

Finding unknown_parameter(const Facts& facts, const policy::Resource& resource,
                          const model::AttributeSet& set, const model::NameValue& pair,
                          const Names& known) {
  Finding finding{.subject = std::string(resource.base_id),
                  .problem = cat(resource.base_id, " has the parameter ", pair.name, ", which ",
                                 ocf::to_string(agent_name(resource)), " does not know."),
                  .consequence = "The setting has no effect.",
                  .fix = "Remove it.",
                  .commands = {delete_pair(facts, set, pair.name)}};
  if (is_among(resource_meta_names(), pair.name)) {
    finding.fix = "Make it a meta attribute.";
    finding.commands.push_back(set_parameter(resource.base_id, pair.name, pair.value));
  } else if (const auto intended = intended_name(pair.name, known)) {
    correct_name(facts, set, pair.name, *intended, finding);
  }
  finding.fix += " A change of parameters restarts the resource.";
  return finding;
}

bool is_missing(const Facts& facts, const policy::Resource& resource, const ocf::Metadata& metadata,
                const ocf::ParameterMetadata& parameter) {
  if (!parameter.required || parameter.deprecated ||
      !parameter.default_value.value_or("").empty()) {
    return false;
  }
  // The fencer passes these itself.
  if (resource.is_fence_device() &&
      is_among({"action", "port", "plug", "nodename"}, parameter.name)) {
    return false;
  }
  // An older name of a parameter is deprecated and has the same description.
  return std::none_of(
      metadata.parameters.begin(), metadata.parameters.end(), [&](const auto& each) {
        const bool alias = each.deprecated && each.short_description == parameter.short_description;
        return (alias || &each == &parameter) && is_configured(facts, resource, each.name);
      });
}

void find_misspelled(const Facts& facts, std::string_view owner, const model::AttributeSets& sets,
                     const Names& known, Findings& findings) {
  for (const model::AttributeSet& set : sets) {
    for (const model::NameValue& pair : set.values) {
      // Users may invent meta attributes, so only a near miss is a finding.
      if (is_among(known, pair.name)) continue;
      const auto intended = intended_name(pair.name, known);
      if (!intended) continue;
      Finding finding{.subject = std::string(owner),
                      .problem = cat(owner, " has the meta attribute ", pair.name,
                                     ", which looks like a misspelling of ", *intended, "."),
                      .consequence = "The cluster ignores the setting.",
                      .fix = ""};
      correct_name(facts, set, pair.name, *intended, finding);
      findings.push_back(std::move(finding));
    }
  }
}

}  // namespace

Findings find_unknown_parameters(const Facts& facts) {
  Findings findings;
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& resource = facts.status.resource(id);
    const ocf::Metadata* metadata = facts.metadata(resource);
    if (metadata == nullptr) continue;
    Names known = crmd::facts::cluster_parameters(resource.is_fence_device());
    for (const ocf::ParameterMetadata& each : metadata->parameters) known.push_back(each.name);
    const auto is_known = [&](const model::NameValue& pair) {
      return is_among(known, pair.name) || pair.name.empty() ||
             std::any_of(metadata->parameters.begin(), metadata->parameters.end(),
                         [&](const auto& each) {
                           return is_same_parameter(resource, each.name, pair.name);
                         });
    };
    for (const model::AttributeSet& set : resource.config->parameters) {
      for (const model::NameValue& pair : set.values) {
        if (!is_known(pair))
          findings.push_back(unknown_parameter(facts, resource, set, pair, known));
      }
    }
  }
  return findings;
}

Findings find_missing_parameters(const Facts& facts) {
  Findings findings;
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& resource = facts.status.resource(id);
    const ocf::Metadata* metadata = facts.metadata(resource);
    if (metadata == nullptr) continue;
    for (const ocf::ParameterMetadata& parameter : metadata->parameters) {
      if (!is_missing(facts, resource, *metadata, parameter)) continue;
      findings.push_back(
          {.subject = std::string(resource.base_id),
           .problem = cat(resource.base_id, " lacks the parameter ", parameter.name, ", which ",
                          ocf::to_string(agent_name(resource)), " requires."),
           .consequence = resource.is_fence_device() ? "The device may be unable to fence."
                                                     : "The resource may be unable to start.",
           .fix = "Set the parameter; replace VALUE.",
           .commands = {set_parameter(resource.base_id, parameter.name, "VALUE")}});
    }
  }
  return findings;
}

Findings find_misspelled_meta(const Facts& facts) {
  Findings findings;
  const model::Snapshot& snapshot = facts.snapshot();
  find_misspelled(facts, "rsc_defaults", snapshot.resource_defaults, resource_meta_names(),
                  findings);
  find_misspelled(facts, "op_defaults", snapshot.operation_defaults, operation_meta_names(),
                  findings);
  for (const model::ResourceConfig& resource : snapshot.resources) {
    find_misspelled(facts, resource.id, resource.meta, resource_meta_names(), findings);
    for (const model::OperationConfig& op : resource.operations) {
      find_misspelled(facts, op.id, op.meta, operation_meta_names(), findings);
    }
  }
  return findings;
}

}  // namespace systole::crmd::check_command
