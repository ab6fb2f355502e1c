// systole service show and systole service list.

#include <algorithm>

#include "crmd/admin/cli/service/actions.h"
#include "crmd/admin/services/relations.h"
#include "crmd/facts/failed_fencings.h"
#include "crmd/facts/fencing_status.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/cli/table.h"
#include "lib/text/masking.h"
#include "policy/render/service_messages.h"
#include "policy/render/view_json.h"
#include "policy/render/view_messages.h"
#include "policy/render/view_text.h"

namespace systole::crmd::service_command {
namespace {

constexpr const char* kNoService = "The cluster has no service; see systole service add.\n";

/// "name=value name=value", without secrets.
std::string pairs_text(xml::Element owner, std::string_view set_tag) {
  std::vector<std::string> words;
  for (const xml::Element set : owner.children(set_tag)) {
    for (const xml::Element pair : set.children("nvpair")) {
      const std::string_view name = pair.attribute_or("name", "");
      const std::string value = text::mask_value(name, pair.attribute_or("value", ""));
      const std::string_view quote = value.find(' ') == std::string::npos ? "" : "'";
      words.push_back(base::cat(name, "=", quote, value, quote));
    }
  }
  return base::join(words, " ");
}

std::string timeouts_text(xml::Element primitive) {
  std::vector<std::string> words;
  for (const xml::Element operation : change::elements_in(primitive)) {
    const std::string_view name = operation.attribute_or("name", "");
    if (!operation.is("op") || name != "monitor") continue;
    words.push_back(base::cat("every ", operation.attribute_or("interval", "")));
  }
  return words.empty() ? "never" : base::join(words, ", ");
}

void add_member_rows(xml::Element resource, std::vector<cli::Row>& rows) {
  for (const xml::Element element : change::elements_in(resource)) {
    if (!element.is("primitive")) continue;
    const ocf::AgentName agent = change::agent_of(element);
    const std::string settings =
        base::cat(pairs_text(element, change::kInstance), " ", pairs_text(element, change::kMeta));
    rows.push_back({element.id(),
                    agent.type.empty() ? std::string(element.attribute_or("template", ""))
                                       : ocf::to_string(agent),
                    timeouts_text(element), base::trim(settings)});
  }
}

std::string state_text(const policy::view::View& view, std::string_view id) {
  const auto found = std::ranges::find(view.resources, id, &policy::view::Resource::id);
  if (found == view.resources.end() || found->nodes.empty()) {
    return found != view.resources.end() && found->should_run() ? "is not running" : "is stopped";
  }
  if (found->obstacle) {
    return base::cat("cannot serve on ", base::join(found->nodes, ", "), ": ",
                     policy::render::obstacle_text(*found->obstacle));
  }
  const bool is_whole = found->state == policy::view::ResourceState::kRunning &&
                        found->health != policy::view::Health::kDown;
  return base::cat(is_whole ? "runs on " : "is not fully running on ",
                   base::join(found->nodes, ", "));
}

/// The standby and the problems, as the status has them.
std::string health_text(const policy::view::View& view, std::string_view id) {
  const auto service = std::ranges::find(view.services, id, &policy::view::Service::name);
  if (service == view.services.end()) return {};
  std::string text;
  if (service->standby)
    text = base::cat("  Standby: ", policy::render::standby_text(*service), "\n");
  for (const std::size_t index : service->problems) {
    const policy::view::Problem& problem = view.problems[index];
    // The first problem with the same repair may belong to another service.
    const bool is_shown_here = std::ranges::count(service->problems, problem.shown_with) > 0;
    const std::string& message = is_shown_here ? problem.shown : problem.message;
    if (!message.empty()) text += base::cat("  Problem: ", base::printable(message), "\n");
  }
  return text;
}

policy::view::View whole_view(const facts::Source& source, const facts::Cib& cib) {
  return facts::status_view(
      policy::plan(*cib.snapshot), cib.document.root(), cib.is_partial,
      [&] { return facts::read_failed_fencings(source); }, source.corosync_file());
}

std::string service_text(xml::Element configuration, xml::Element resource,
                         const policy::view::View& view, const cli::Terminal& terminal) {
  std::vector<cli::Row> rows = {{"MEMBER", "AGENT", "MONITOR", "SETTINGS"}};
  std::vector<std::string> clauses = services::describe_relations(configuration, resource);
  for (const xml::Element clone : cib::find_companions(configuration, std::string(resource.id()))) {
    add_member_rows(clone, rows);
  }
  add_member_rows(resource, rows);
  const std::string meta = resource.is("primitive") ? "" : pairs_text(resource, change::kMeta);
  if (!meta.empty()) clauses.push_back("has " + meta);
  std::string out =
      base::printable(base::cat(resource.id(), " ", state_text(view, resource.id()), "."));
  for (const std::string& clause : clauses)
    out += base::cat("\n  It ", base::printable(clause), ".");
  return base::cat(out, "\n", cli::table_text(rows, terminal, {.indent = 2}),
                   health_text(view, resource.id()));
}

std::vector<xml::Element> all_services(xml::Element configuration) {
  const std::vector<cib::ServiceElements> found = cib::find_services(configuration);
  std::vector<xml::Element> services(found.size());
  std::ranges::transform(found, services.begin(), &cib::ServiceElements::main);
  return services;
}

}  // namespace

base::Result<int> show_services(cli::Call& call, const std::string& name) {
  if (call.wants_json()) return {base::Errc::kUsage, "'show' has no JSON; use systole status"};
  const auto source = facts::choose_source(call);
  const auto cib = source ? source->read_cib() : source.error();
  if (!cib) return cib.error();
  const xml::Element configuration = cib->document.root().first_child("configuration");
  if (!configuration)
    return {base::Errc::kPermission, "the CIB has no configuration that you may read"};
  std::vector<xml::Element> services = all_services(configuration);
  if (!name.empty()) {
    const auto named = change::find_resource(configuration, name);
    if (!named) return named.error();
    services = {*named};
  }
  const policy::view::View view = whole_view(*source, *cib);
  std::vector<std::string> texts(services.size());
  std::ranges::transform(services, texts.begin(), [&](xml::Element each) {
    return service_text(configuration, each, view, call.terminal());
  });
  call.print(texts.empty() ? kNoService : base::join(texts, "\n"));
  return 0;
}

base::Result<int> list_services(cli::Call& call) {
  const auto source = facts::choose_source(call);
  const auto cib = source ? source->read_cib() : source.error();
  if (!cib) return cib.error();
  const policy::view::View view = whole_view(*source, *cib);
  if (call.wants_json()) {
    call.print(policy::render::view_json(view));
  } else {
    call.print(view.services.empty() ? kNoService
                                     : policy::render::services_text(view, call.terminal()));
  }
  return 0;
}

}  // namespace systole::crmd::service_command
