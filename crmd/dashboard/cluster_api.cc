#include "crmd/dashboard/cluster_api.h"

#include "crmd/dashboard/queries.h"

namespace systole::crmd::dashboard {
namespace {

constexpr std::string_view kExplainPath = "/api/v1/explain/";

}  // namespace

std::optional<Response> ClusterApi::answer(const Request& request) {
  const std::string& path = request.path;
  if (path == "/metrics") return scrape_();
  if (path == "/api/v1/what-if") return what_if_();
  if (path == "/api/v1/history") return answer_history(request);
  if (path == "/api/v1/silence") return answer_silence();
  if (path == "/api/v1/events") {
    return Response{.content_type = "text/event-stream",
                    .headers = {{"X-Accel-Buffering", "no"}},
                    .stream = hub_.subscribe(request.query.contains("what-if"))};
  }
  if (path == "/api/v1/status" || path.starts_with(kExplainPath)) return answer_from_state(request);
  return std::nullopt;
}

Response ClusterApi::answer_from_state(Request request) {
  const auto parameter = request.query.extract("at");
  const std::string at = parameter ? parameter.mapped() : "";
  const bool explains = request.path.starts_with(kExplainPath);
  std::unique_lock lock(planning_, std::defer_lock);
  if (explains || !at.empty()) lock.lock();
  const SharedState state = at.empty() ? hub_.current() : evaluate_past(at);
  if (!state) {
    return at.empty() ? error_response(503, state.error().message) : history_failure(state.error());
  }
  if (!explains) return {.body = (*state)->status_json};
  return answer_explain(request, request.path.substr(kExplainPath.size()), **state);
}

}  // namespace systole::crmd::dashboard
