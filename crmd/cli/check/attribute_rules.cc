#include <algorithm>
#include <numeric>

#include "crmd/cli/check/fixes.h"
#include "crmd/cli/check/rules.h"
#include "lib/base/strings.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;
using Names = std::vector<std::string>;

Names names_in(std::string_view text) {
  const auto words = base::split(text, " ");
  return {words.begin(), words.end()};
}

bool is_among(const Names& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

const Names& resource_meta_names() {
  static const Names kNames = names_in(
      "allow-migrate allow-unhealthy-nodes clone-max clone-min clone-node-max collocated container "
      "container-attribute-target critical description event-driven failure-timeout "
      "failure-policy globally-unique interleave "
      "is-managed maintenance master-max master-node-max migration-threshold multiple-active "
      "notify ordered priority promotable promoted-max promoted-node-max provides remote-addr "
      "remote-allow-migrate remote-connect-timeout remote-node remote-port requires "
      "resource-stickiness restart-type stateless target-role");
  return kNames;
}

const Names& operation_meta_names() {
  static const Names kNames = names_in(
      "description enabled event-driven interval interval-origin on-fail record-pending role "
      "start-delay "
      "timeout");
  return kNames;
}

/// The parameters that the cluster or the agents' common code reads, and that metadata omits.
Names cluster_parameters(const policy::Resource& resource) {
  if (!resource.is_fence_device()) return names_in("trace_ra trace_file trace_dir OCF_CHECK_LEVEL");
  Names names = names_in(
      "action priority provides stonith-timeout pcmk_host_argument pcmk_host_map pcmk_host_list "
      "pcmk_host_check pcmk_delay_max pcmk_delay_base pcmk_action_limit");
  for (const std::string& action : names_in("reboot off on list monitor status")) {
    for (const char* setting : {"action", "timeout", "retries"}) {
      names.push_back(cat("pcmk_", action, "_", setting));
    }
  }
  return names;
}

std::string with_underscores(std::string_view name) {
  std::string out(name);
  std::replace(out.begin(), out.end(), '-', '_');
  return out;
}

/// The number of insertions, deletions, replacements and swaps of neighbours between two names.
std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> before(b.size() + 1);
  std::vector<std::size_t> previous(b.size() + 1);
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 1; i <= a.size(); ++i) {
    before.swap(previous);
    previous.swap(row);
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t replaced = previous[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      row[j] = std::min({previous[j] + 1, row[j - 1] + 1, replaced});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) {
        row[j] = std::min(row[j], before[j - 2] + 1);
      }
    }
  }
  return row.back();
}

/// The known name that `name` probably means, or nothing. Case and '-' or '_' make no difference.
std::optional<std::string> intended_name(std::string_view name, const Names& known) {
  const std::string plain = with_underscores(base::to_lower(name));
  std::optional<std::string> best;
  std::size_t bound = name.size() < 8 ? 2 : 3;
  for (const std::string& candidate : known) {
    if (plain.size() > candidate.size() + bound) continue;
    const std::size_t distance = edit_distance(plain, with_underscores(base::to_lower(candidate)));
    if (distance >= bound) continue;
    bound = distance;
    best = candidate;
  }
  return best;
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
    finding.commands.push_back(set_parameter(resource.base_id, pair.name, pair.value) + " --meta");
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
      is_among(names_in("action port plug nodename"), parameter.name)) {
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
    Names known = cluster_parameters(resource);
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
