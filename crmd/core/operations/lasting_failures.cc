#include "crmd/core/operations/lasting_failures.h"

#include <algorithm>
#include <chrono>
#include <vector>

#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/failure_streaks.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/model/failure_policy.h"

namespace systole::crmd {
namespace {

constexpr Milliseconds kFailureReview = std::chrono::seconds(15);
/// By then, a plan has cleared the failures that fade.
constexpr Milliseconds kRecovered = std::chrono::seconds(model::kFadeSeconds) + kFailureReview;
constexpr Milliseconds kReminder = std::chrono::days(1);

void arm_failure_review(const OperationContext& state) {
  state.out.push_back(effect::ArmTimer{{TimerId::Kind::kFailures, 0}, kFailureReview});
}

std::string nodes_running(const Replica& replica, const std::string& resource) {
  const xml::Element status = replica.document.root().first_child("status");
  if (!status) return {};
  std::vector<std::string> names;
  for (const xml::Element node : status.children("node_state")) {
    const xml::Element record = recorded_resource(replica, std::string(node.id()), resource);
    if (record && is_recorded_as_active(record)) names.emplace_back(node.attribute_or("uname", ""));
  }
  return base::join(names, ", ");
}

std::string nodes_counting(const OperationContext& state, const std::string& resource,
                           const LastingFailure& failure) {
  const std::string prefix = base::cat("fail-count-", resource, "#");
  const auto counts = [&](const message::AttributeValue& each) {
    return each.name.starts_with(prefix) && each.value != "0";
  };
  std::vector<std::string> names;
  for (const auto& [node, time] : failure.last_on) {
    if (std::ranges::any_of(state.attributes.table.values_of(node), counts)) names.push_back(node);
  }
  return base::join(names, ", ");
}

std::string state_of_recovery(const std::string& resource, const std::string& running,
                              const std::string& counting) {
  if (running.empty()) return base::cat(resource, " is stopped, and its failures were cleared");
  if (counting.empty()) return base::cat(resource, " works again on ", running);
  return base::cat(resource, " works on ", running, ", but has failed on ", counting,
                   "; after the repair, run systole cleanup ", resource);
}

/// Returns whether anything is left to follow.
bool review_failure(const OperationContext& state, const std::string& resource,
                    LastingFailure& failure) {
  const auto last =
      std::ranges::max_element(failure.last_on, {}, [](const auto& each) { return each.second; });
  const auto announce = [&](const char* task, const std::string& text) {
    failure.announced = state.now.steady;
    if (coordinator_of(state.agreement, state.members) != state.self()) return;
    state.out.push_back(effect::Alert{ConfigurationAlert{
        last->first, attribute_node_id(state.replica, last->first), task, text}});
  };
  const std::string running = nodes_running(state.replica, resource);
  const std::string counting = nodes_counting(state, resource, failure);
  const bool is_over =
      state.now.steady - last->second >= kRecovered && (!running.empty() || counting.empty());
  const std::string text = is_over ? state_of_recovery(resource, running, counting)
                                   : base::cat(resource, " still fails; see systole status");
  if (is_over && !std::exchange(failure.has_ended, true)) announce("failure-ended", text);
  if (is_over && counting.empty()) return false;
  if (state.now.steady - failure.announced >= kReminder) announce("failure-lasts", text);
  return true;
}

}  // namespace

void note_failure(const OperationContext& state, const Operation& failed) {
  auto& failures = state.operations.lasting_failures;
  if (!has_retry_policy(failed)) {
    failures.erase(failed.resource);
    return;
  }
  if (failures.empty()) arm_failure_review(state);
  const auto [entry, is_new] = failures.try_emplace(failed.resource);
  LastingFailure& failure = entry->second;
  if (std::exchange(failure.has_ended, false) || is_new) failure.announced = state.now.steady;
  failure.last_on[failed.node] = state.now.steady;
}

bool is_repeated_failure(const Operations& operations, const OperationResult& result) {
  const auto known = operations.lasting_failures.find(result.operation.resource);
  return known != operations.lasting_failures.end() && !known->second.has_ended &&
         is_failure(result) && result.operation.task != "stop";
}

void review_lasting_failures(const OperationContext& state) {
  auto& failures = state.operations.lasting_failures;
  for (auto entry = failures.begin(); entry != failures.end() && state.agreement.synchronized();) {
    entry = review_failure(state, entry->first, entry->second) ? std::next(entry)
                                                               : failures.erase(entry);
  }
  if (!failures.empty()) arm_failure_review(state);
}

model::FailureTimes failure_times(const Operations& operations, const Now& now) {
  model::FailureTimes times;
  for (const auto& [resource, failure] : operations.lasting_failures) {
    for (const auto& [node, time] : failure.last_on) {
      const auto wall = std::chrono::floor<std::chrono::seconds>(now.wall - (now.steady - time));
      // The time 0 means that there was no failure.
      times[resource][node] = std::max<std::int64_t>(wall.count(), 1);
    }
  }
  return times;
}

}  // namespace systole::crmd
