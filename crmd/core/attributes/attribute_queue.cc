#include "crmd/core/attributes/attribute_queue.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "crmd/core/attributes/attribute_pattern.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

/// A replica applies the changes of a message in one step, which must not hold up the others.
constexpr std::size_t kChangesMax = 1000;

/// For how long changes are collected after a message. Each message keeps Corosync's token going
/// round for some milliseconds, on all nodes; only in pauses does it rest.
constexpr Milliseconds kCollectTime = Milliseconds(20);

void answer(const AttributeContext& state, const event::AttributeQueryCall& query) {
  state.out.push_back(effect::ReplyAttributes{query.token, query.query.name,
                                              state.attributes.table.query(query.query)});
}

void answer_all(const AttributeContext& state, std::vector<event::AttributeQueryCall>& queries) {
  for (const event::AttributeQueryCall& query : std::exchange(queries, {})) answer(state, query);
}

/// Puts the message at `place` among the effects of this step.
void send_at(const AttributeContext& state, Effects::const_iterator place) {
  AttributeQueue& queue = state.attributes.queue;
  if (queue.waiting.empty() || !state.agreement.synchronized()) return;
  queue.under_way = true;
  std::move(queue.queries_of_waiting.begin(), queue.queries_of_waiting.end(),
            std::back_inserter(queue.queries_of_under_way));
  queue.queries_of_waiting.clear();
  const message::AttributeChanges changes{state.now, std::exchange(queue.waiting, {})};
  const auto sent = state.out.insert(place, effect::Multicast{encode(changes)});
  queue.sent_until = sent - state.out.begin() + 1;
  queue.collecting = true;
  state.out.push_back(effect::ArmTimer{{TimerId::Kind::kCollected, 0}, kCollectTime});
}

void send_if_due(const AttributeContext& state) {
  const AttributeQueue& queue = state.attributes.queue;
  const bool awaited = !queue.queries_of_waiting.empty();
  const bool due = !queue.under_way && (!queue.collecting || awaited);
  if (due || queue.waiting.size() >= kChangesMax) send_at(state, state.out.end());
}

/// The first message of this step that the waiting changes have to precede.
Effects::const_iterator first_multicast(const AttributeContext& state) {
  return std::find_if(
      state.out.begin() + state.attributes.queue.sent_until, state.out.end(),
      [](const Effect& each) { return std::holds_alternative<effect::Multicast>(each); });
}

}  // namespace

void queue_attribute_change(const AttributeContext& state, AttributeRequest request) {
  state.attributes.queue.names.insert(request.name);
  state.attributes.queue.waiting.push_back(std::move(request));
  send_if_due(state);
}

void queue_attribute_changes_by_pattern(const AttributeContext& state,
                                        const AttributeRequest& request) {
  const base::Result<AttributePattern> pattern = AttributePattern::compile(request.pattern);
  if (!pattern) {
    state.log(base::LogLevel::kWarning,
              base::cat("no attributes changed: ", pattern.error().message));
    return;
  }
  std::set<std::string> names(state.attributes.queue.names.begin(),
                              state.attributes.queue.names.end());
  for (const auto& [name, attribute] : state.attributes.table.attributes()) names.insert(name);
  AttributeRequest change = request;
  for (const std::string& name : names) {
    if (name.empty() || !pattern->matches(name)) continue;
    change.name = name;
    queue_attribute_change(state, change);
  }
}

void forget_queued_names(const AttributeContext& state,
                         const std::vector<AttributeRequest>& applied) {
  std::multiset<std::string>& names = state.attributes.queue.names;
  for (const AttributeRequest& request : applied) {
    const auto found = names.find(request.name);
    if (found != names.end()) names.erase(found);
  }
}

void queue_attribute_query(const AttributeContext& state, event::AttributeQueryCall query) {
  AttributeQueue& queue = state.attributes.queue;
  if (!state.agreement.synchronized() || (queue.waiting.empty() && !queue.under_way)) {
    answer(state, query);
  } else if (queue.waiting.empty()) {
    queue.queries_of_under_way.push_back(std::move(query));
  } else {
    queue.queries_of_waiting.push_back(std::move(query));
    send_if_due(state);
  }
}

void on_own_attributes_delivered(const AttributeContext& state) {
  state.attributes.queue.under_way = false;
  answer_all(state, state.attributes.queue.queries_of_under_way);
  send_if_due(state);
}

void on_attributes_collected(const AttributeContext& state) {
  state.attributes.queue.collecting = false;
  send_if_due(state);
}

void restart_attribute_queue(const AttributeContext& state) {
  AttributeQueue& queue = state.attributes.queue;
  queue.under_way = false;
  answer_all(state, queue.queries_of_under_way);
  answer_all(state, queue.queries_of_waiting);
}

void send_waiting_attributes(const AttributeContext& state) {
  send_at(state, first_multicast(state));
}

void begin_step(AttributeQueue& queue) {
  queue.sent_until = 0;
}

void send_attributes_first(const AttributeContext& state) {
  if (first_multicast(state) != state.out.end()) send_waiting_attributes(state);
}

}  // namespace systole::crmd
