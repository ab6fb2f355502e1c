#include <algorithm>
#include <array>
#include <set>

#include "crmd/tools/crm_resource/commands.h"
#include "crmd/tools/crm_resource/options.h"
#include "lib/base/strings.h"
#include "lib/base/written_time.h"
#include "policy/digest/digest.h"

namespace systole::crmd::crm_resource {
namespace {

using cli::ExitCode;
using policy::AttributeTable;

constexpr std::string_view kMetaPrefix = "CRM_meta_";

struct Digest {
  std::string_view type;
  std::string_view text;
  AttributeTable parameters;
};

/// Private where no history says which parameters are.
constexpr std::string_view kSecretNames = "password passwd user";

/// How much an operation says about the parameters with which the resource is active.
int weight(const model::HistoryOperation& operation) {
  constexpr std::array<std::string_view, 4> kTelling = {"start", "promote", "migrate_from",
                                                        "monitor"};
  if (std::find(kTelling.begin(), kTelling.end(), operation.operation) == kTelling.end()) return 0;
  return operation.interval_ms > 0 ? 1 : 2;
}

/// What the node recorded under the resource's name; null without a record.
const model::HistoryResource* find_record(const Context& context) {
  const std::string_view name = context.resource().history_name();
  for (const model::NodeState& state : context.snapshot().states) {
    if (state.name != context.node_name()) continue;
    for (const model::HistoryResource& entry : state.history) {
      if (entry.id == name) return &entry;
    }
  }
  return nullptr;
}

/// The operation whose parameters are shown: the latest that tells most. Null without any.
const model::HistoryOperation* recorded_operation(const Context& context) {
  const model::HistoryResource* record = find_record(context);
  if (record == nullptr) return nullptr;
  const model::HistoryOperation* found = nullptr;
  for (const model::HistoryOperation& operation : record->operations) {
    const bool tells_more = found == nullptr || (operation.call_id > found->call_id &&
                                                 weight(operation) >= weight(*found));
    if (tells_more) found = &operation;
  }
  return found;
}

/// The parameters whose names are in a list separated by blanks.
AttributeTable selected(const AttributeTable& all, model::Text list) {
  const std::vector<std::string_view> words = base::split(list, " ");
  const std::set<std::string_view> names(words.begin(), words.end());
  AttributeTable kept;
  for (const model::NameValue& entry : all) {
    if (names.contains(entry.name)) kept.set(entry.name, entry.value);
  }
  return kept;
}

/// Takes the interval from a word CRM_meta_interval=VALUE. A bare number is in milliseconds, as in
/// the environment of an agent.
base::Result<void> override_interval(const Context& context, model::HistoryOperation& operation) {
  constexpr std::string_view kAssignment = "CRM_meta_interval=";
  for (const std::string& word : context.line.arguments) {
    if (!word.starts_with(kAssignment)) continue;
    const std::string_view text = base::trim(std::string_view(word).substr(kAssignment.size()));
    const bool is_bare = base::parse_integer<std::uint64_t>(text).has_value();
    const auto interval = base::parse_monitor_interval(base::cat(text, is_bare ? "ms" : ""));
    if (!interval) {
      return {base::Errc::kUsage, base::cat("'", text, "' is not a valid CRM_meta_interval")};
    }
    operation.interval_ms = interval->count();
  }
  return {};
}

/// Replaces parameters by the NAME=VALUE words of the command line. Of the meta-attributes, only
/// the timeout of a recurring operation enters a digest.
base::Result<void> apply_overrides(const Context& context, const model::HistoryOperation& operation,
                                   AttributeTable& parameters) {
  for (const std::string& word : context.line.arguments) {
    const std::size_t equals = word.find('=');
    if (equals == word.npos || equals == 0) {
      return {base::Errc::kUsage, base::cat("'", word, "' is no NAME=VALUE")};
    }
    const std::string_view name = std::string_view(word).substr(0, equals);
    const bool is_counted_timeout = name == "CRM_meta_timeout" && operation.interval_ms > 0;
    if (name.starts_with(kMetaPrefix) && !is_counted_timeout) continue;
    parameters.set(name, std::string_view(word).substr(equals + 1));
  }
  return {};
}

void show(Context& context, const model::HistoryOperation& operation,
          const std::vector<Digest>& digests) {
  if (!context.out.is_structured()) {
    for (const Digest& digest : digests) {
      context.out.line(
          base::cat(policy::parameters_digest(digest.parameters), " (", digest.text, ")"));
    }
    return;
  }
  cli::Element& element = context.out.root().add("digests");
  element.set("resource", context.resource().id).set("node", context.node_name());
  element.set("task", operation.operation);
  element.set("interval", base::cat(operation.interval_ms, "ms"));
  for (const Digest& digest : digests) {
    cli::Element& child = element.add("digest");
    child.set("type", digest.type).set("hash", policy::parameters_digest(digest.parameters));
    cli::Element& parameters = child.add("parameters");
    for (const model::NameValue& entry : digest.parameters) parameters.set(entry.name, entry.value);
  }
}

}  // namespace

ExitCode show_digests(Context& context) {
  if (!context.node()) {
    return fail(context.out, ExitCode::kUsage, "Must supply a node name with -N");
  }
  if (!context.resource().is_primitive()) {
    context.out.error(base::cat("crm_resource: Error performing operation: ",
                                cli::exit_text(ExitCode::kUnimplemented)));
    return ExitCode::kUnimplemented;
  }
  // Without a record it is what a start would get.
  model::HistoryOperation operation;
  operation.operation = "start";
  operation.secure_params = kSecretNames;
  operation.feature_set = context.snapshot().feature_set;
  const policy::Resource& resource = context.resource();
  if (const auto* recorded = recorded_operation(context); recorded != nullptr) {
    operation = *recorded;
  }
  if (const base::Result<void> replaced = override_interval(context, operation); !replaced) {
    return fail(context.out, replaced.error());
  }
  AttributeTable all = policy::digest_parameters(context.status(), context.resource_id(),
                                                 *context.node(), operation);
  if (const base::Result<void> replaced = apply_overrides(context, operation, all); !replaced) {
    return fail(context.out, replaced.error());
  }
  std::vector<Digest> digests = {
      {"all", "all parameters", all},
      {"nonprivate", "non-private parameters", policy::open_parameters(all, resource, operation)}};
  if (operation.has_force_restart) {
    digests.push_back(
        {"nonreloadable", "non-reloadable parameters", selected(all, operation.force_restart)});
  }
  show(context, operation, digests);
  return ExitCode::kOk;
}

}  // namespace systole::crmd::crm_resource
