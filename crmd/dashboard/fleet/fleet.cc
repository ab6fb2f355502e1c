#include "crmd/dashboard/fleet/fleet.h"

#include <algorithm>

#include "crmd/dashboard/fleet/member_client.h"
#include "lib/base/strings.h"

namespace systole::crmd::dashboard {
namespace {

using Clock = MemberState::Clock;
using namespace std::chrono_literals;

/// A dashboard closes a connection that is idle for 10 s.
constexpr auto kStatusInterval = 3s;
/// The history and the analysis cost a node more than its status, and rarely change without it.
constexpr auto kDetailInterval = 30s;
/// Both follow a change of the status with a delay.
constexpr auto kAftermath = 10s;

/// Follows one cluster through whichever of its dashboards answers.
class MemberWatch {
 public:
  MemberWatch(const Member& member, std::stop_token stop)
      : state_{member.name, member.endpoints.front().url}, stop_(std::move(stop)) {
    for (const Endpoint& endpoint : member.endpoints) clients_.emplace_back(endpoint);
  }

  const MemberState& state() const { return state_; }

  /// A node without quorum sees only a part of its cluster, so another one is preferred.
  void read_status() {
    std::optional<StatusSummary> best;
    std::vector<std::string> errors;
    std::size_t chosen = 0;
    for (std::size_t i = 0; i < clients_.size() && !(best && best->is_quorate); ++i) {
      const auto answer = clients_[i].get("status", stop_);
      auto summary = answer ? summarize_status(*answer) : answer.error();
      if (!summary) {
        errors.push_back(base::cat(clients_[i].url(), ": ", summary.error().message));
      } else if (!best || summary->is_quorate) {
        best = *std::move(summary);
        chosen = i;
      }
    }
    state_.error = best ? "" : base::join(errors, "; ");
    if (!best) return;
    std::swap(clients_.front(), clients_[chosen]);
    if (state_.status && state_.status != best) changed_at_ = Clock::now();
    state_.url = clients_.front().url();
    state_.status = best;
    state_.answered_at = Clock::now();
  }

  void read_details() {
    const Clock::time_point now = Clock::now();
    if (!state_.error.empty() || (now < details_due_ && now > changed_at_ + kAftermath)) return;
    const auto analysis = clients_.front().get("what-if", stop_);
    state_.single_points = analysis ? single_points_in(*analysis) : std::nullopt;
    if (!analysis && analysis.error().code == base::Errc::kTimeout) return;
    if (const auto history = clients_.front().get("history?limit=10", stop_)) {
      state_.incident = last_incident_in(*history);
    }
    details_due_ = now + (analysis ? kDetailInterval : kAftermath);
  }

 private:
  MemberState state_;
  std::stop_token stop_;
  std::vector<MemberClient> clients_;  ///< the one that has answered last comes first
  Clock::time_point changed_at_{};
  Clock::time_point details_due_{};
};

}  // namespace

Fleet::Fleet(const std::vector<Member>& members) {
  curl_global_init(CURL_GLOBAL_DEFAULT);
  for (const Member& member : members) states_.push_back(MemberWatch(member, {}).state());
  for (const Member& member : members) {
    threads_.emplace_back([this, place = threads_.size(), member](const std::stop_token& stop) {
      follow(stop, place, member);
    });
  }
}

Fleet::~Fleet() {
  // Each thread may need a second, so all get the request before the first is joined.
  for (std::jthread& thread : threads_) thread.request_stop();
}

void Fleet::follow(const std::stop_token& stop, std::size_t place, const Member& member) {
  MemberWatch watch(member, stop);
  const auto publish = [&] {
    const std::lock_guard lock(mutex_);
    states_[place] = watch.state();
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
  std::vector<MemberState> states = states_;
  lock.unlock();
  return {.body = fleet_json(std::move(states), Clock::now())};
}

}  // namespace systole::crmd::dashboard
