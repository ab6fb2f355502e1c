#include "crmd/core/transition/owed_work.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "crmd/core/membership/membership.h"
#include "crmd/core/transition/coordination_state.h"
#include "crmd/core/wire/message.h"

namespace systole::crmd {
namespace {

constexpr std::string_view kOwedWorkClient = "crmd-owed-work";

void append_owed_action(xml::Element list, const std::string& id,
                        const std::optional<model::OwedAction>& action) {
  xml::Element entry = list.append(model::kOwedActionElement);
  entry.set_attribute("id", id);
  if (!action) {
    entry.set_attribute("__delete__", "1");
    return;
  }
  entry.set_attribute("operation", action->operation);
  entry.set_attribute("resource", action->resource);
  entry.set_attribute("on_node", action->node);
  entry.set_attribute("cause-resource", action->cause_resource);
  entry.set_attribute("cause-operation", action->cause_operation);
}

std::set<std::string> entries_of_uncertain_resources(const Replica& replica,
                                                     const model::Holds& holds) {
  std::set<std::string> ids;
  const xml::Element status = replica.document.root().first_child("status");
  const xml::Element list = status ? status.first_child(model::kOwedWorkElement) : xml::Element();
  if (!list) return ids;
  for (const xml::Element entry : list.children(model::kOwedActionElement)) {
    if (holds.is_uncertain(entry.attribute_or("resource", ""))) ids.emplace(entry.id());
  }
  return ids;
}

}  // namespace

OwedWorkTracker::OwedWorkTracker(model::Obligations obligations)
    : obligations_(std::move(obligations)), done_(obligations_.entries.size()) {
  for (std::size_t i = 0; i < obligations_.triggers.size(); ++i) {
    for (const std::uint32_t action : obligations_.triggers[i].actions) {
      triggers_by_action_.emplace(action, i);
    }
  }
  for (std::size_t i = 0; i < obligations_.entries.size(); ++i) {
    entries_by_action_.emplace(obligations_.entries[i].done_by, i);
  }
  for (const std::string& id : obligations_.obsolete) changes_[id] = std::nullopt;
}

void OwedWorkTracker::action_starts(std::uint32_t action_id) {
  const auto [begin, end] = triggers_by_action_.equal_range(action_id);
  for (auto trigger = begin; trigger != end; ++trigger) {
    for (const std::size_t i : std::exchange(obligations_.triggers[trigger->second].entries, {})) {
      if (done_[i]) continue;
      model::Obligations::Entry& entry = obligations_.entries[i];
      entry.recorded = true;
      changes_[entry.action.id] = entry.action;
    }
  }
}

void OwedWorkTracker::action_succeeded(std::uint32_t action_id) {
  const auto [begin, end] = entries_by_action_.equal_range(action_id);
  for (auto found = begin; found != end; ++found) {
    done_[found->second] = true;
    const model::Obligations::Entry& entry = obligations_.entries[found->second];
    if (entry.recorded) changes_[entry.action.id] = std::nullopt;
  }
  entries_by_action_.erase(begin, end);
}

bool OwedWorkTracker::requires_another_plan(std::uint32_t action_id) const {
  return std::ranges::count(obligations_.replan_after, action_id) != 0;
}

OwedWorkTracker::Changes OwedWorkTracker::take_changes() {
  return std::exchange(changes_, {});
}

OwedWorkTracker track_owed_work(const TransitionContext& state, model::Obligations obligations,
                                const model::Holds& holds) {
  // Whether an entry applies may depend on the result of an operation that is still in flight.
  const std::set<std::string> undecided = entries_of_uncertain_resources(state.replica, holds);
  std::erase_if(obligations.obsolete,
                [&](const std::string& id) { return undecided.contains(id); });
  return OwedWorkTracker(std::move(obligations));
}

void write_owed_work(const TransitionContext& state, OwedWorkTracker& tracker) {
  const OwedWorkTracker::Changes changes = tracker.take_changes();
  if (changes.empty()) return;
  const xml::Document status = xml::Document::create("status");
  const xml::Element list = status.root().append(model::kOwedWorkElement);
  for (const auto& [id, action] : changes) append_owed_action(list, id, action);
  write_own_status(state, status);
}

void write_own_status(const TransitionContext& state, const xml::Document& status) {
  message::CibChange change;
  change.now = state.now;
  change.request.operation = "cib_modify";
  change.request.section = "status";
  change.request.options = (cib::CallOption::kQuorumOverride | cib::CallOption::kCanCreate |
                            cib::CallOption::kMixedUpdate)
                               .bits();
  change.request.input = status.compact();
  change.request.client = kOwedWorkClient;
  ++state.coordination.undelivered_owed_work;
  state.multicast(change);
}

Cause note_cib_change(const TransitionContext& state, NodeNumber sender,
                      const message::CibChange& change) {
  const bool is_owed_work = change.token == 0 && change.request.client == kOwedWorkClient &&
                            change.request.user.empty() &&
                            coordinator_of(state.agreement, state.members) == sender;
  if (!is_owed_work) return Cause::kOutside;
  // The count begins anew with each membership, while earlier messages may still arrive.
  std::uint32_t& undelivered = state.coordination.undelivered_owed_work;
  if (sender == state.self() && undelivered > 0) --undelivered;
  return Cause::kExpected;
}

}  // namespace systole::crmd
