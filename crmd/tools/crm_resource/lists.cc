#include <algorithm>
#include <optional>
#include <unordered_map>

#include "crmd/tools/crm_resource/commands.h"
#include "crmd/tools/crm_resource/options.h"
#include "lib/base/strings.h"
#include "lib/cli/local_time.h"
#include "lib/cli/printable_line.h"
#include "lib/model/execution.h"
#include "policy/render/resource_line.h"
#include "policy/render/resource_text.h"
#include "policy/render/resource_xml.h"
#include "policy/status/queries.h"

namespace systole::crmd::crm_resource {
namespace {

using cli::ExitCode;
using policy::RscId;

/// An operation of a node's history with the resource that it is about, if there is any.
struct ListedOperation {
  const model::NodeState* state;
  const model::HistoryResource* entry;
  std::optional<RscId> resource;
  const model::HistoryOperation* operation;
};

bool is_numbered(const model::HistoryOperation& operation) {
  return operation.call_id.value_or(0) >= 0;
}

/// By call id, which is the order in which they ran. What has none, being under way or a
/// notification, stands before the first that came later, the last recorded first.
std::vector<const model::HistoryOperation*> in_order(const model::HistoryResource& entry) {
  std::vector<const model::HistoryOperation*> sorted;
  for (const model::HistoryOperation& operation : entry.operations) {
    if (is_numbered(operation)) sorted.push_back(&operation);
  }
  std::stable_sort(sorted.begin(), sorted.end(), [](const auto* a, const auto* b) {
    return a->call_id.value_or(0) < b->call_id.value_or(0);
  });
  for (auto left = entry.operations.rbegin(); left != entry.operations.rend(); ++left) {
    if (is_numbered(*left)) continue;
    const auto later = std::find_if(sorted.begin(), sorted.end(), [&](const auto* other) {
      return is_numbered(*other) && other->last_change > left->last_change;
    });
    sorted.insert(later, &*left);
  }
  return sorted;
}

/// Leaves out what a later stop made void, and what happened before the last start.
std::vector<const model::HistoryOperation*> active_ones(
    std::vector<const model::HistoryOperation*> sorted) {
  constexpr int kNever = -1;
  int start = kNever;
  int stop = kNever;
  int implied_by_role = kNever;
  int implied_by_monitor = kNever;
  for (int i = 0; i < static_cast<int>(sorted.size()); ++i) {
    const model::HistoryOperation& operation = *sorted[static_cast<std::size_t>(i)];
    const int rc = operation.rc.value_or(-1);
    if (operation.operation == "stop" && operation.status.value_or(-1) == 0) stop = i;
    if (operation.operation == "start" || operation.operation == "migrate_from") start = i;
    if (operation.operation == "promote" || operation.operation == "demote") implied_by_role = i;
    const bool was_found_active = operation.operation == "monitor" && (rc == 0 || rc == 8);
    if (was_found_active && start <= stop && implied_by_monitor <= stop) implied_by_monitor = i;
  }
  if (start == kNever) start = implied_by_role != kNever ? implied_by_role : implied_by_monitor;
  if (start < stop) return {};
  if (start > 0) sorted.erase(sorted.begin(), sorted.begin() + start);
  return sorted;
}

/// The first resource by each name that histories may have for it.
std::unordered_map<std::string_view, RscId> names_in_histories(const policy::Status& status) {
  std::unordered_map<std::string_view, RscId> names;
  for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
    names.emplace(status.resources[i].id, i);
    names.emplace(status.resources[i].alias, i);
  }
  return names;
}

std::vector<ListedOperation> operations_of(const Context& context, bool active_only) {
  std::vector<ListedOperation> all;
  const std::unordered_map<std::string_view, RscId> names = names_in_histories(context.status());
  const std::string node = context.node_name();
  for (const model::NodeState& state : context.status().snapshot->states) {
    if (!node.empty() && state.name != node) continue;
    for (const model::HistoryResource& entry : state.history) {
      if (!context.id().empty() && entry.id != context.id()) continue;
      const auto named = names.find(entry.id);
      const auto resource = named == names.end() ? std::nullopt : std::optional(named->second);
      std::vector<const model::HistoryOperation*> sorted = in_order(entry);
      if (active_only) sorted = active_ones(std::move(sorted));
      for (const model::HistoryOperation* operation : sorted) {
        all.push_back({&state, &entry, resource, operation});
      }
    }
  }
  return all;
}

std::string status_text(const model::HistoryOperation& operation) {
  const auto status = model::execution_status(operation.status.value_or(-2));
  return status ? std::string(model::describe(*status)) : "UNKNOWN";
}

std::string number_text(const std::optional<int>& number) {
  return number ? std::to_string(*number) : "";
}

void print_operation(const Context& context, const ListedOperation& listed) {
  const model::HistoryOperation& operation = *listed.operation;
  std::string text = std::string(listed.entry->id);
  if (listed.resource) {
    text = policy::render::resource_line(context.status(), *listed.resource,
                                         {.inactive = true, .places = false});
  }
  text += base::cat(": ", operation.key.empty() ? operation.id : operation.key,
                    " (node=", listed.state->name, ", call=", number_text(operation.call_id),
                    ", rc=", number_text(operation.rc));
  if (operation.last_change) {
    text += base::cat(", last-rc-change='", cli::local_time_text(*operation.last_change), "'");
  }
  if (!operation.exec_time.empty()) text += base::cat(", exec=", operation.exec_time, "ms");
  cli::print_line(context.out, base::cat(text, "): ", status_text(operation)));
}

/// What the history is about; without the number of an instance that is like all others.
model::Text subject_of(const policy::Status& status, const ListedOperation& listed) {
  if (!listed.resource) return listed.entry->id;
  const policy::Resource& resource = status.resource(*listed.resource);
  return resource.unique ? resource.id : resource.base_id;
}

void add_operation(const policy::Status& status, const ListedOperation& listed,
                   cli::Element& parent) {
  const model::HistoryOperation& operation = *listed.operation;
  const model::Agent& agent =
      listed.resource ? status.resource(*listed.resource).agent : listed.entry->agent;
  cli::Element& element = parent.add("operation");
  element.set("op", operation.key.empty() ? operation.id : operation.key);
  element.set("node", listed.state->name).set("call", number_text(operation.call_id));
  element.set("rc", number_text(operation.rc)).set("status", status_text(operation));
  element.set("rsc", subject_of(status, listed));
  element.set("agent", base::cat(agent.standard, ":", agent.provider, ":", agent.type));
  if (operation.last_change)
    element.set("last-rc-change", cli::local_time_text(*operation.last_change));
  if (!operation.exec_time.empty()) element.set("exec-time", operation.exec_time);
}

/// Who asks for a list learns from the exit code that there is nothing in it.
ExitCode no_resources(Context& context) {
  context.out.error(base::cat(
      kProgram.name, ": Error performing operation: ", cli::exit_text(ExitCode::kNoSuchObject)));
  return ExitCode::kNoSuchObject;
}

}  // namespace

ExitCode list(Context& context) {
  const policy::render::ListOptions options{.inactive = true, .places = false};
  const policy::Status& status = context.status();
  if (context.out.is_structured()) {
    cli::Element& resources = context.out.root().add("resources");
    for (const RscId id : status.top_level) {
      policy::render::add_resource_xml(status, id, options, resources);
    }
    if (!status.top_level.empty()) return ExitCode::kOk;
    resources.add("item").set_text("No resources");
    return no_resources(context);
  }
  context.out.begin_list("Full List of Resources");
  const bool any = policy::render::print_resource_list(status, options, context.out);
  if (!any) context.out.item("No resources");
  context.out.end_list();
  return any ? ExitCode::kOk : no_resources(context);
}

ExitCode list_raw(Context& context) {
  std::vector<std::string> names;
  const policy::Status& status = context.status();
  for (const RscId top : status.top_level) {
    policy::for_each_primitive(status, top,
                               [&](RscId id) { names.emplace_back(status.resource(id).id); });
  }
  if (names.empty()) {
    context.out.error("NO resources configured\n");
    return no_resources(context);
  }
  if (context.out.is_structured()) {
    cli::Element& element = context.out.root().add("list");
    element.set("name", "resource names").set("count", std::to_string(names.size()));
    for (const std::string& name : names) {
      element.add("item").set("name", "resource").set_text(name);
    }
    return ExitCode::kOk;
  }
  for (const std::string& name : names) cli::print_line(context.out, name);
  return ExitCode::kOk;
}

ExitCode list_operations(Context& context) {
  bool active_only = true;
  for (const cli::GivenOption& given : context.line.options) {
    if (given.id == kListOperations) active_only = true;
    if (given.id == kListAllOperations) active_only = false;
  }
  const std::vector<ListedOperation> operations = operations_of(context, active_only);
  if (context.out.is_structured() && !operations.empty()) {
    cli::Element& element = context.out.root().add("operations");
    for (const ListedOperation& listed : operations) {
      add_operation(context.status(), listed, element);
    }
    return ExitCode::kOk;
  }
  for (const ListedOperation& listed : operations) print_operation(context, listed);
  return ExitCode::kOk;
}

ExitCode locate(Context& context) {
  const policy::Status& status = context.status();
  const std::vector<Place> places = places_of(status, context.resources());
  if (context.out.is_structured()) {
    cli::Element& nodes = context.out.root().add("nodes");
    nodes.set("resource", context.id());
    for (const Place& place : places) {
      cli::Element& node = nodes.add("node");
      if (place.promoted) node.set("state", "promoted");
      node.set_text(status.node(place.node).name);
    }
    return ExitCode::kOk;
  }
  for (const Place& place : places) {
    const std::string_view name = status.node(place.node).name;
    if (context.quiet()) {
      cli::print_line(context.out, name);
    } else {
      cli::print_line(context.out, base::cat("resource ", context.id(), " is running on: ", name,
                                             place.promoted ? " Promoted" : ""));
    }
  }
  if (places.empty() && !context.quiet()) {
    context.out.error(base::cat("resource ", context.id(), " is NOT running"));
  }
  return ExitCode::kOk;
}

}  // namespace systole::crmd::crm_resource
