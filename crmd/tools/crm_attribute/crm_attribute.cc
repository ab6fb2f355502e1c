#include "crmd/tools/crm_attribute/crm_attribute.h"

#include <array>
#include <cstdlib>

#include "crmd/tools/option_listing.h"
#include "crmd/tools/sync_point.h"
#include "lib/base/strings.h"

namespace systole::crmd::crm_attribute {
namespace {

using cli::Argument;
using cli::CommandLine;
using cli::ExitCode;
using cli::Option;
using cli::Output;

enum OptionId {
  kDelete = 1,
  kQuery,
  kUpdate,
  kListOptions,
  kAll,
  kScore,
  kWait,
  kId,
  kName,
  kPattern,
  kPromotion,
  kSetName,
  kDefault,
  kLifetime,
  kNode,
  kType,
  kUtilization,
  kQuiet,
  kInhibitPolicyEngine,
};

constexpr std::array kSelecting = {
    Option{kId, "id", 'i', Argument::kRequired, "XML_ID",
           "(Advanced) Only the attribute with this XML ID"},
    Option{kName, "name", 'n', Argument::kRequired, "NAME",
           "The name of the attribute or option. Queries without a name show\nall attributes."},
    Option{kPattern, "pattern", 'P', Argument::kRequired, "PATTERN",
           "All attributes whose names match this regular expression"},
    Option{kPromotion, "promotion", 'p', Argument::kOptional, "RESOURCE",
           "The promotion score of a resource: of this one, or of the one in\nthe environment "
           "variable OCF_RESOURCE_INSTANCE. Implies\n-l reboot unless a lifetime is given (for "
           "resource agents)"},
    Option{kSetName, "set-name", 's', Argument::kRequired, "NAME",
           "(Advanced) Only attributes in the set with this XML ID"},
    Option{kName, "attr-name", 0, Argument::kRequired, "", "", true},
    Option{kId, "attr-id", 0, Argument::kRequired, "", "", true},
};
constexpr std::array kCommands = {
    Option{kDelete, "delete", 'D', Argument::kNone, "", "Delete the attribute or option"},
    Option{kQuery, "query", 'G', Argument::kNone, "",
           "Show the value of the attribute or option.\nSee also: -n, -P"},
    Option{kUpdate, "update", 'v', Argument::kRequired, "VALUE",
           "Set the value of the attribute or option"},
    Option{kListOptions, "list-options", 0, Argument::kRequired, "TYPE",
           "Describe the options of a type.\nValid values: cluster"},
    Option{kDelete, "delete-attr", 0, Argument::kOptional, "", "", true},
    Option{kQuery, "get-value", 0, Argument::kNone, "", "", true},
    Option{kUpdate, "attr-value", 0, Argument::kRequired, "", "", true},
};
constexpr std::array kAdditional = {
    Option{kDefault, "default", 'd', Argument::kRequired, "VALUE",
           "(Advanced) The value to show when the configuration has none"},
    Option{kLifetime, "lifetime", 'l', Argument::kRequired, "LIFETIME",
           "How long a node attribute lasts.\nValid values: reboot, forever"},
    Option{kNode, "node", 'N', Argument::kRequired, "NODE",
           "An attribute of the named node (instead of a cluster option).\nSee also: -l"},
    Option{kType, "type", 't', Argument::kRequired, "SECTION",
           "The part of the configuration to work on.\nValid values: crm_config, rsc_defaults, "
           "op_defaults, tickets"},
    Option{kUtilization, "utilization", 'z', Argument::kNone, "",
           "A utilization attribute of the node"},
    Option{kScore, "score", 0, Argument::kNone, "",
           "Add to the present value if the new one is value++ or value+=N\n(with -v)"},
    Option{kWait, "wait", 'W', Argument::kRequired, "UNTIL",
           "Return when the change is accepted (no, the default), or in force\non this node "
           "(local) or on all nodes (cluster) (with -l reboot)"},
    Option{kAll, "all", 0, Argument::kNone, "",
           "Include advanced and deprecated options (with --list-options)"},
    Option{kNode, "uname", 'U', Argument::kRequired, "", "", true},
    Option{kNode, "node-uname", 0, Argument::kRequired, "", "", true},
    Option{kInhibitPolicyEngine, "inhibit-policy-engine", '!', Argument::kNone, "", "", true},
};
constexpr std::array kApplication = {
    Option{kQuiet, "quiet", 'q', Argument::kNone, "", "Print only the value"},
    Option{kQuiet, "quiet-legacy", 'Q', Argument::kNone, "", "", true},
};
constexpr std::array kGroups = {
    cli::OptionGroup{"selections", "Selecting attributes:", "Show selecting options", kSelecting},
    cli::OptionGroup{"command", "Commands:", "Show command options", kCommands},
    cli::OptionGroup{"additional", "Additional options:", "Show additional options", kAdditional},
    cli::OptionGroup{"", "", "", kApplication},
};

constexpr std::string_view kEpilogue = R"(Examples:

Set the attribute 'location' of the host 'myhost':

	crm_attribute --node myhost --name location --update office

Show it:

	crm_attribute --node myhost --name location --query

Delete it:

	crm_attribute --node myhost --name location --delete

Show only the value of the cluster option 'cluster-delay':

	crm_attribute --type crm_config --name cluster-delay --query --quiet
)";

ExitCode usage(Output& output, std::string_view message) {
  output.error(base::cat(kProgram.name, ": ", message));
  return ExitCode::kUsage;
}

/// The lifetime decides over the type, both over the mere presence of a node's name.
std::optional<Scope> scope_of(const CommandLine& line) {
  const bool is_promotion = line.has(kPromotion);
  std::optional<std::string> lifetime = line.value(kLifetime);
  const std::optional<std::string> type = line.value(kType);
  if (is_promotion && !lifetime && !type) lifetime = "reboot";
  const bool for_node = line.has(kNode) || line.has(kUtilization);
  if (type && *type != "nodes" && *type != "status") return scope_named(*type);
  if (lifetime) {
    const bool is_lifetime = *lifetime == "reboot" || *lifetime == "forever";
    return is_lifetime ? scope_named(*lifetime) : std::nullopt;
  }
  if (type) return scope_named(*type);
  return for_node ? Scope::kNodes : Scope::kCrmConfig;
}

Task::Kind kind_of(const CommandLine& line) {
  Task::Kind kind = Task::Kind::kQuery;
  for (const cli::GivenOption& given : line.options) {
    if (given.id == kDelete) kind = Task::Kind::kDelete;
    if (given.id == kQuery) kind = Task::Kind::kQuery;
    if (given.id == kUpdate) kind = Task::Kind::kUpdate;
  }
  return kind;
}

/// Name of the attribute with the promotion score of the resource that is meant; empty when none
/// is.
std::string promotion_attribute(const CommandLine& line) {
  std::string resource = line.value(kPromotion).value_or("");
  if (const char* instance = std::getenv("OCF_RESOURCE_INSTANCE");
      resource.empty() && instance != nullptr) {
    resource = instance;
  }
  return resource.empty() ? "" : "master-" + resource;
}

ExitCode list_options(const CommandLine& line, Output& output) {
  const std::string kind = line.value(kListOptions).value_or("");
  if (kind != "cluster") {
    return usage(output, base::cat("--list-options takes cluster, not '", kind, "'"));
  }
  print_option_listing(cluster_option_listing(),
                       line.has(kAll) ? ListedOptions::kAll : ListedOptions::kCommon, output);
  return ExitCode::kOk;
}

}  // namespace

const cli::Program kProgram = {
    .name = "crm_attribute",
    .summary = "crm_attribute - query and update Pacemaker cluster options and node attributes",
    .groups = kGroups,
    .usage_tail = {},
    .epilogue = kEpilogue,
};

ExitCode run(const CommandLine& line, Output& output) {
  if (line.has(kListOptions)) return list_options(line, output);
  Task task{.kind = kind_of(line),
            .node = line.value(kNode).value_or(""),
            .name = line.value(kName).value_or(""),
            .pattern = line.value(kPattern).value_or(""),
            .set = line.value(kSetName).value_or(""),
            .id = line.value(kId).value_or(""),
            .value = line.value(kUpdate).value_or(""),
            .fallback = line.value(kDefault),
            .utilization = line.has(kUtilization),
            .as_score = line.has(kScore) || line.has(kPromotion),
            .quiet = line.has(kQuiet)};
  const auto wait = sync_point_named(line.value(kWait).value_or("no"));
  if (!wait) return usage(output, "--wait must be no, local or cluster");
  task.wait = *wait;
  if (line.has(kPromotion)) {
    task.name = promotion_attribute(line);
    if (task.name.empty()) {
      return usage(output,
                   "-p/--promotion must be called from an OCF resource agent or with a "
                   "resource ID specified");
    }
  }
  const std::optional<Scope> scope = scope_of(line);
  if (!scope) task.bad_scope = line.value(kType).value_or(line.value(kLifetime).value_or(""));
  task.scope = scope;
  // An omitted --node must not let a pattern change or delete the cluster's properties.
  const bool is_of_node = scope == Scope::kStatus || scope == Scope::kNodes;
  if (task.kind != Task::Kind::kQuery && !task.pattern.empty() && !is_of_node &&
      line.value(kType).value_or("").empty()) {
    return usage(output,
                 "Error: an update or deletion by pattern needs --node, --lifetime or --type");
  }
  if (task.kind == Task::Kind::kDelete && task.name.empty() && task.pattern.empty()) {
    return usage(output, "Error: must specify attribute name or pattern to delete");
  }
  if (task.kind == Task::Kind::kUpdate && task.name.empty() && task.pattern.empty() &&
      task.id.empty()) {
    return usage(output, "Error: must specify attribute name or pattern to update");
  }
  return perform(task, kProgram, output);
}

}  // namespace systole::crmd::crm_attribute
