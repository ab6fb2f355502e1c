#include "crmd/dashboard/queries.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/cli/exit_code.h"
#include "lib/cli/version.h"
#include "lib/history/json.h"
#include "lib/text/time_text.h"
#include "policy/render/explain/explain_tree.h"
#include "policy/status/node_named.h"

namespace systole::crmd::dashboard {
namespace {

using base::cat;
using base::Errc;

constexpr std::size_t kDefaultPageSize = 50;
constexpr std::size_t kLargestPageSize = 5000;

base::Error invalid(std::string message) {
  return {Errc::kInvalidArgument, std::move(message)};
}

base::Result<void> set_parameter(history::Query& query, const std::string& name,
                                 const std::string& value, history::Time now) {
  if (name == "view") {
    const auto view = history::view_named(value);
    if (!view) return invalid("give incidents, events, changes or availability");
    query.view = *view;
  } else if (name == "since" || name == "until") {
    const auto time = text::parse_time(value, now);
    if (!time) return time.error();
    (name == "since" ? query.since : query.until) = *time;
  } else if (name == "resource" || name == "node") {
    (name == "node" ? query.node : query.resource) = value;
  } else if (name == "limit") {
    const auto limit = base::parse_integer<std::size_t>(value);
    if (!limit) return invalid(cat("'", value, "' is not a whole number"));
    query.limit = *limit == 0 ? kLargestPageSize : std::min(*limit, kLargestPageSize);
  } else if (name == "cursor") {
    const auto cursor = history::parse_cursor(value);
    if (!cursor) return cursor.error();
    query.cursor = *cursor;
  } else {
    return invalid("the parameters are view, since, until, resource, node, limit and cursor");
  }
  return {};
}

base::Result<history::Query> read_history_query(const Request& request, history::Time now) {
  history::Query query{.limit = kDefaultPageSize};
  for (const auto& [name, value] : request.query) {
    if (value.empty()) continue;
    if (const auto set = set_parameter(query, name, value, now); !set) {
      return invalid(cat("invalid parameter '", name, "': ", set.error().message));
    }
  }
  if (query.since && *query.since > query.until.value_or(now)) {
    return invalid(query.until ? "'since' is after 'until'" : "'since' is in the future");
  }
  return query;
}

/// The document of `systole explain --output-as=json`.
std::string explanation_json(const policy::ExplainView& view, const std::string& command) {
  cli::Element root("pacemaker-result");
  root.set("api-version", cli::kOutputApiVersion).set("request", command);
  policy::add_explanation(view, root.add("explanation"));
  root.add("status").set("code", "0").set("message", cli::exit_text(0));
  return root.to_json();
}

}  // namespace

Response history_failure(const base::Error& error) {
  if (error.code == Errc::kUsage) return error_response(400, error.message);
  if (error.code == Errc::kNotFound) return error_response(404, error.message);
  return error_response(error.code == Errc::kPermission ? 403 : 503, error.message);
}

Response answer_history(const Request& request) {
  const history::Time now = history::current_time();
  const auto query = read_history_query(request, now);
  if (!query) return error_response(400, query.error().message);
  const auto source = facts::Source().open_history();
  if (!source) return history_failure(source.error());
  const auto report = history::run_query(**source, *query, now);
  if (!report) return history_failure(report.error());
  return {.body = history::report_json(*report)};
}

Response answer_explain(const Request& request, const std::string& resource,
                        const ClusterState& state) {
  std::string node_name;
  for (const auto& [name, value] : request.query) {
    if (name != "node") {
      return error_response(400,
                            cat("invalid parameter '", name, "': the parameters are node and at"));
    }
    node_name = value;
  }
  const policy::Plan plan = policy::plan(state.snapshot, 1, policy::Reasons::kKept);
  const auto id = facts::find_explained_resource(*plan.status, resource);
  if (!id) return error_response(404, cat("there is no resource '", resource, "'"));
  const auto node = node_name.empty() ? std::nullopt : policy::node_named(*plan.status, node_name);
  if (!node && !node_name.empty()) {
    return error_response(404, cat("there is no node '", node_name, "'"));
  }
  const policy::explain::Explanation explanation = policy::explain::explain(plan, *id);
  const std::string command =
      cat("systole explain --output-as=json ", resource, node ? " " : "", node_name);
  return {.body = explanation_json({plan, explanation, node, false, state.is_partial}, command)};
}

}  // namespace systole::crmd::dashboard
