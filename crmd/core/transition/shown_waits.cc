#include "crmd/core/transition/shown_waits.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/transition/action_limits.h"
#include "crmd/core/transition/actions.h"
#include "crmd/core/transition/owed_work.h"
#include "lib/base/strings.h"
#include "lib/model/plan_units.h"

namespace systole::crmd {
namespace {

constexpr Milliseconds kShowWaitsEvery = std::chrono::seconds(1);

/// The wait for an action that was started, or that nothing keeps from starting.
model::Wait wait_for_end_of(const model::GraphAction& action) {
  if (action.kind == model::GraphActionKind::kFence) {
    return {.reason = model::WaitReason::kFencing,
            .operation = std::string(attribute_of(action, "CRM_meta_stonith_action")),
            .node = std::string(action.node)};
  }
  return model::wait_for(model::work_of(action), model::WaitReason::kOperation);
}

bool is_postponed(const Coordination& coordination, const Transition& transition,
                  const model::GraphAction& action) {
  return std::ranges::any_of(coordination.postponed_fencings, [&](const PostponedFencing& fencing) {
    return fencing.transition == transition.number() && fencing.action.id == action.id;
  });
}

void add_waits_of(const TransitionContext& state, const Transition& transition,
                  model::Waits& waits) {
  const ActionLimits limits(state, transition.graph());
  // By the action at the head of the queue.
  std::map<const model::GraphAction*, model::Wait> causes;
  for (const auto& [action, head] : transition.queue()) {
    if (action != head) {
      add_wait(waits, *action, causes.at(head));
      continue;
    }
    std::optional<model::Wait> wait;
    if (!transition.waits_for(action->id)) {
      wait = obstacle_to(state, transition, *action);
      if (!wait) wait = limits.reached_by(*action);
    } else if (is_postponed(state.coordination, transition, *action)) {
      wait = wait_for_end_of(*action);
      wait->reason = model::WaitReason::kFencingRetry;
    }
    if (wait) add_wait(waits, *action, *wait);
    causes.emplace(head, wait ? *wait : wait_for_end_of(*action));
  }
}

model::Waits list_waits(const TransitionContext& state,
                        std::optional<model::WaitReason> before_planning) {
  model::Waits waits = state.coordination.refused;
  for (const auto& [number, running] : state.coordination.running) {
    add_waits_of(state, running.transition, waits);
  }
  // The latest plan also holds what earlier transitions are going to do, which they know better.
  const model::Waits& held = state.coordination.held.waits;
  waits.insert(held.begin(), held.end());
  waits.merge(model::Waits(state.coordination.leftover_claims));
  if (before_planning) waits.emplace(model::kEverySubject, model::Wait{.reason = *before_planning});
  return waits;
}

void write_waits(const TransitionContext& state, const model::Waits& waits) {
  std::map<model::Wait, std::vector<std::string>> subjects;
  for (const auto& [subject, wait] : waits) subjects[wait].push_back(subject);
  const xml::Document status = xml::Document::create("status");
  status.root().append(model::kWaitsElement).set_attribute("__delete__", "1");
  if (!waits.empty()) {
    xml::Element list = status.root().append(model::kWaitsElement);
    list.set_attribute("version", model::kWaitsVersion);
    list.set_attribute("dc", node_id(state.self()));
    std::size_t count = 0;
    for (const auto& [wait, names] : subjects) {
      xml::Element entry = list.append(model::kWaitElement);
      entry.set_attribute("id", base::cat("wait-", ++count));
      entry.set_attribute("reason", to_string(wait.reason));
      if (!wait.resource.empty()) entry.set_attribute("resource", wait.resource);
      if (!wait.operation.empty()) entry.set_attribute("operation", wait.operation);
      if (!wait.node.empty()) entry.set_attribute("on_node", wait.node);
      if (wait.limit != 0) entry.set_attribute("limit", base::cat(wait.limit));
      entry.set_attribute("subjects", base::join(names, " "));
    }
  }
  write_own_status(state, status);
}

/// Compares with what was sent and not with the CIB, so that a change that fails is not repeated.
void update_waits(const TransitionContext& state, model::Waits waits) {
  std::optional<model::Waits>& sent = state.coordination.shown.sent;
  if (!sent) {
    const xml::Element status = state.replica.document.root().first_child("status");
    if (!status || !status.first_child(model::kWaitsElement)) sent.emplace();
  }
  if (sent == waits) return;
  write_waits(state, waits);
  sent = std::move(waits);
}

}  // namespace

void add_wait(model::Waits& waits, const model::GraphAction& action, const model::Wait& wait) {
  if (action.kind == model::GraphActionKind::kFence || action.operation == "do_shutdown") {
    waits.emplace(model::wait_subject({}, action.node), wait);
  } else if (action.kind == model::GraphActionKind::kResource && action.resource &&
             model::has_effect(action) && action.operation != "notify") {
    waits.emplace(model::wait_subject(action.resource->id, action.node), wait);
  }
}

void show_waits(const TransitionContext& state, std::optional<model::WaitReason> before_planning) {
  Coordination& coordination = state.coordination;
  ShownWaits::Timer& timer = coordination.shown.timer;
  const TimerId id{TimerId::Kind::kWaits, 0};
  if (coordination.running.empty() && coordination.held.waits.empty() &&
      coordination.refused.empty() && !before_planning) {
    if (std::exchange(timer, ShownWaits::Timer::kOff) == ShownWaits::Timer::kArmed) {
      state.out.push_back(effect::CancelTimer{id});
    }
    update_waits(state, coordination.leftover_claims);
    return;
  }
  if (timer == ShownWaits::Timer::kFired) update_waits(state, list_waits(state, before_planning));
  if (std::exchange(timer, ShownWaits::Timer::kArmed) != ShownWaits::Timer::kArmed) {
    state.out.push_back(effect::ArmTimer{id, kShowWaitsEvery});
  }
}

}  // namespace systole::crmd
