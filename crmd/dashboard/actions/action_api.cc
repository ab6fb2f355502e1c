#include "crmd/dashboard/actions/action_api.h"

#include <algorithm>

#include "crmd/dashboard/credentials.h"
#include "lib/base/strings.h"
#include "lib/cli/json.h"

namespace systole::crmd::dashboard {
namespace {

using base::cat;
using cli::Json;

constexpr std::chrono::seconds kPingInterval{5};
/// Less than the server's limit for an answer.
constexpr std::chrono::seconds kPlanLimit{50};
constexpr std::size_t kLongestUser = 256;
/// The broker has room for 64, and a script that never logs out must not take them all.
constexpr int kMostLoginsOfOne = 8;

std::string line_of(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

/// Empty unless `object` has such a string.
std::string text_in(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

base::Result<Action> read_action(const std::string& body, bool commits) {
  const Json given = Json::parse(body, nullptr, false);
  const auto arguments = given.find("arguments");
  const auto force = given.find("force");
  const auto is_text = [](const Json& word) { return word.is_string(); };
  if (!given.is_object() || (force != given.end() && !force->is_boolean()) ||
      (arguments != given.end() &&
       !(arguments->is_array() && std::all_of(arguments->begin(), arguments->end(), is_text)))) {
    return {base::Errc::kInvalidArgument,
            R"(the body must be like {"action": "move", "arguments": ["web", "node2"]})"};
  }
  Action action{.verb = text_in(given, "action"),
                .plan = commits ? text_in(given, "plan") : "",
                .force = force != given.end() && force->get<bool>()};
  if (arguments != given.end()) action.arguments = arguments->get<std::vector<std::string>>();
  if (commits && action.plan.empty()) {
    return {base::Errc::kInvalidArgument, "give the id of the plan that you have seen as 'plan'"};
  }
  const auto valid = command_arguments(action);
  if (!valid) return valid.error();
  return action;
}

Json login_json(const Login* login) {
  if (login == nullptr) return {{"user", nullptr}, {"expires_in", nullptr}};
  const auto rest = std::chrono::floor<std::chrono::seconds>(login->end() - Login::Clock::now());
  return {{"user", login->user()}, {"expires_in", rest.count()}};
}

std::string error_of(const Step& step) {
  return step.error.empty() ? "the command has ended without a result" : step.error;
}

/// A line of the answer to an `apply`.
std::string event_of(const Step& step) {
  if (step.progress) return line_of({{"event", "progress"}, {"text", *step.progress}});
  if (!step.has_ended) return line_of({{"event", "ping"}});
  const Json result = Json::parse(step.output, nullptr, false);
  if (!result.is_object()) return line_of({{"event", "error"}, {"error", error_of(step)}});
  return line_of({{"event", "result"}, {"result", result}, {"message", cli::or_null(step.error)}});
}

/// The command has ended before it committed anything.
bool is_refusal(const Step& first) {
  if (!first.has_ended) return false;
  const Json result = Json::parse(first.output, nullptr, false);
  return !result.is_object() || text_in(result, "result") == "refused";
}

}  // namespace

bool is_cross_origin(const Request& request) {
  // A proxy may change the Host header, but the browser knows the page's true origin.
  if (!request.fetch_site.empty()) return request.fetch_site != "same-origin";
  return !request.origin.empty() && request.origin != "http://" + request.host &&
         request.origin != "https://" + request.host;
}

std::optional<Response> ActionApi::answer(const Request& request) {
  if (!request.path.starts_with(kActionsPath)) return std::nullopt;
  const std::string_view route = std::string_view(request.path).substr(kActionsPath.size());
  if (route != "login" && route != "logout" && route != "plan" && route != "apply") {
    return std::nullopt;
  }
  if (!request.is_post && route == "login") {
    Json state = login_json(find_login(request.login).get());
    state["allowed"] = settings_.broker.has_value();
    return Response{.body = line_of(state)};
  }
  if (!request.is_post) return wrong_method("POST");
  if (!settings_.broker) {
    return error_response(403, "actions are off; start the dashboard with --allow-actions");
  }
  if (is_cross_origin(request)) return error_response(403, "the request comes from another site");
  // A form of another site cannot send this type.
  if (!base::to_lower(request.content_type).starts_with("application/json")) {
    return error_response(415, "the Content-Type must be application/json");
  }
  return post(request, route, *settings_.broker);
}

Response ActionApi::post(const Request& request, std::string_view route, const BrokerLink& broker) {
  if (route == "login") return log_in(request, broker);
  if (route == "logout") {
    forget(request.login);
    return {.body = line_of(login_json(nullptr))};
  }
  const std::shared_ptr<Login> login = find_login(request.login);
  if (!login) return error_response(403, "log in first; a login may also have expired");
  const auto action = read_action(request.body, route == "apply");
  if (!action) return error_response(400, action.error().message);
  if (const std::string why = settings_.obstacle(); !why.empty()) return error_response(503, why);
  if (const auto begun = login->begin(*action); !begun) {
    if (begun.error().code == base::Errc::kBusy) return error_response(409, begun.error().message);
    forget(request.login);
    return error_response(403, begun.error().message + "; log in again");
  }
  return run(login, *action);
}

Response ActionApi::run(const std::shared_ptr<Login>& login, const Action& action) {
  // The last copy ends the following, also when the client goes away.
  std::shared_ptr<Login> follower(login.get(), [login](Login*) { login->leave(); });
  const Step first = follower->next(kPlanLimit);
  if (is_refusal(first)) return error_response(409, error_of(first));
  if (action.plan.empty()) {
    return first.has_ended ? Response{.body = first.output}
                           : error_response(503, "the plan takes too long");
  }
  auto stream = [this, follower = std::move(follower), pending = std::optional(first),
                 has_ended = false]() mutable -> std::optional<std::string> {
    if (has_ended || is_closed_) return std::nullopt;
    const Step step = pending ? *std::exchange(pending, {}) : follower->next(kPingInterval);
    has_ended = step.has_ended;
    // The client may send its next request as soon as it has the last line.
    if (has_ended) follower.reset();
    return event_of(step);
  };
  return {.content_type = "application/x-ndjson",
          .headers = {{"X-Accel-Buffering", "no"}},
          .stream = std::move(stream)};
}

Response ActionApi::log_in(const Request& request, const BrokerLink& broker) {
  const Json given = Json::parse(request.body, nullptr, false);
  const std::string user = text_in(given, "user");
  const std::string password = text_in(given, "password");
  if (user.empty() || user.size() > kLongestUser || password.empty() ||
      (user + password).find_first_of(std::string_view("\n\0", 2)) != std::string::npos) {
    return error_response(400, "give 'user' and 'password', each as one line");
  }
  const auto key = random_token();
  if (!key) return error_response(503, key.error().message);
  std::unique_lock lock(mutex_);
  if (const auto pause = throttle_.begin(user, Login::Clock::now()).count(); pause > 0) {
    Response response = error_response(429, cat("too many attempts; try again in ", pause, " s"));
    response.headers.emplace_back("Retry-After", cat(pause));
    return response;
  }
  lock.unlock();
  const auto login = Login::open(broker, user, password, settings_.login_time);
  lock.lock();
  const bool was_wrong = !login && login.error().code == base::Errc::kPermission;
  if (login || was_wrong) {
    throttle_.end(user, was_wrong, Login::Clock::now());
  } else {
    throttle_.abandon(user);
  }
  if (!login) return error_response(was_wrong ? 403 : 503, login.error().message);
  const auto is_own = [&](const auto& entry) { return entry.second->user() == user; };
  if (std::ranges::count_if(logins_, is_own) >= kMostLoginsOfOne) {
    logins_.erase(std::ranges::min_element(logins_, {}, [&](const auto& entry) {
      return std::pair(!is_own(entry), entry.second->end());
    }));
  }
  logins_[*key] = *login;
  Json state = login_json(login->get());
  state["key"] = *key;
  return {.body = line_of(state)};
}

std::shared_ptr<Login> ActionApi::find_login(const std::string& key) {
  const std::lock_guard lock(mutex_);
  std::erase_if(logins_,
                [](const auto& entry) { return entry.second->end() <= Login::Clock::now(); });
  for (const auto& [own, login] : logins_) {
    if (token_matches(own, key)) return login;
  }
  return nullptr;
}

void ActionApi::forget(const std::string& key) {
  const std::lock_guard lock(mutex_);
  std::erase_if(logins_, [&](const auto& entry) { return token_matches(entry.first, key); });
}

}  // namespace systole::crmd::dashboard
