#include "crmd/dashboard/fleet/fleet.h"

#include "crmd/dashboard/fleet/member_client.h"

namespace systole::crmd::dashboard {
namespace {

using Clock = EndpointState::Clock;
using namespace std::chrono_literals;

/// A dashboard closes a connection that is idle for 10 s.
constexpr auto kStatusInterval = 3s;
/// The history and the analysis cost a node more than its status, and rarely change without it.
constexpr auto kDetailInterval = 30s;
/// Both follow a change of the status with a delay.
constexpr auto kAftermath = 10s;

/// Follows one dashboard.
class EndpointWatch {
 public:
  EndpointWatch(const Endpoint& endpoint, std::stop_token stop)
      : state_{endpoint.url}, stop_(std::move(stop)), client_(endpoint) {}

  const EndpointState& state() const { return state_; }

  void read_status() {
    const auto answer = client_.get("status", stop_);
    const auto summary = answer ? summarize_status(*answer) : answer.error();
    state_.error = summary ? "" : summary.error().message;
    if (!summary) return;
    state_.answered_at = Clock::now();
    if (state_.status && state_.status != *summary) changed_at_ = state_.answered_at;
    state_.status = *summary;
  }

  void read_details() {
    const Clock::time_point now = Clock::now();
    if (!state_.error.empty() || (now < details_due_ && now > changed_at_ + kAftermath)) return;
    const auto analysis = client_.get("what-if", stop_);
    state_.single_points = analysis ? single_points_in(*analysis) : std::nullopt;
    if (!analysis && analysis.error().code == base::Errc::kTimeout) return;
    if (const auto history = client_.get("history?limit=10", stop_)) {
      state_.incident = last_incident_in(*history);
    }
    details_due_ = now + (analysis ? kDetailInterval : kAftermath);
  }

 private:
  EndpointState state_;
  std::stop_token stop_;
  MemberClient client_;
  Clock::time_point changed_at_{};
  Clock::time_point details_due_{};
};

}  // namespace

Fleet::Fleet(const std::vector<Member>& members) {
  curl_global_init(CURL_GLOBAL_DEFAULT);
  states_.reserve(members.size());
  for (const Member& member : members) {
    std::vector<EndpointState>& states =
        states_.emplace_back(MemberState{member.name, {}}).endpoints;
    states.reserve(member.endpoints.size());
    for (const Endpoint& endpoint : member.endpoints) {
      EndpointState& shared = states.emplace_back(EndpointState{endpoint.url});
      threads_.emplace_back([this, endpoint, &shared](const std::stop_token& stop) {
        follow(stop, endpoint, shared);
      });
    }
  }
}

Fleet::~Fleet() {
  // Each thread may need a second, so all get the request before the first is joined.
  for (std::jthread& thread : threads_) thread.request_stop();
}

void Fleet::follow(const std::stop_token& stop, const Endpoint& endpoint, EndpointState& shared) {
  EndpointWatch watch(endpoint, stop);
  const auto publish = [&] {
    const std::lock_guard lock(mutex_);
    shared = watch.state();
  };
  while (!stop.stop_requested()) {
    watch.read_status();
    publish();
    watch.read_details();
    publish();
    std::unique_lock lock(mutex_);
    stopping_.wait_for(lock, stop, kStatusInterval, [] { return false; });
  }
}

Response Fleet::answer() {
  std::unique_lock lock(mutex_);
  const std::vector<MemberState> states = states_;
  lock.unlock();
  return {.body = fleet_json(states, Clock::now())};
}

}  // namespace systole::crmd::dashboard
