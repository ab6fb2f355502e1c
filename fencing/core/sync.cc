#include "fencing/core/sync.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "fencing/core/attempts.h"
#include "fencing/core/fenced_boots.h"
#include "fencing/core/invariants.h"
#include "fencing/core/logins.h"
#include "fencing/core/negotiation.h"
#include "fencing/core/rejoin.h"
#include "fencing/core/requests.h"
#include "fencing/core/split.h"
#include "fencing/core/trust.h"
#include "fencing/core/watchdog.h"
#include "fencing/core/watchdog_race.h"
#include "lib/base/strings.h"

namespace systole::fencing {
namespace {

using base::cat;

/// Longer than a supervisor takes to find and kill a process that hangs: who is left out although
/// he lives has to start again.
constexpr milliseconds kSilenceBound{30000};
/// Each member waits this much longer than the next smaller one, which may be silent itself.
constexpr milliseconds kForEachBefore{5000};
const TimerKey kSilenceTimer{.kind = TimerKey::Kind::kSilence, .operation = {}, .number = 0};

std::set<NodeNumber> lost_members(const SyncProgress& sync, const ViewChanged& event) {
  std::set<NodeNumber> lost;
  for (const NodeNumber member : sync.members) {
    if (event.members.count(member) == 0 || event.joined.count(member) > 0) lost.insert(member);
  }
  return lost;
}

/// One member speaks for all that hold the same.
bool speaks_for_component(const State& state) {
  for (const NodeNumber member : state.sync.component) {
    if (state.sync.members.count(member) > 0) return member == state.self.number;
  }
  return true;
}

std::string name_of(const State& state, NodeNumber number) {
  return node_name(state, number).value_or(cat("node ", number.value()));
}

/// Who can fence and who knows what has been fenced follows from this.
void tell_change(Context& context, const std::set<NodeNumber>& lost, const ViewChanged& event) {
  for (const NodeNumber node : lost) {
    context.log(base::LogLevel::kNotice,
                cat("the fencer of ", name_of(context.state, node), " has left"));
  }
  for (const NodeNumber node : event.joined) {
    if (node == context.state.self.number) continue;
    context.log(base::LogLevel::kNotice,
                cat("the fencer of ", name_of(context.state, node), " has joined"));
  }
}

void watch_silence(Context& context) {
  const SyncProgress& sync = context.state.sync;
  const auto before =
      std::distance(sync.members.begin(), sync.members.lower_bound(context.state.self.number));
  context.emit(ArmTimer{.timer = kSilenceTimer, .after = kSilenceBound + kForEachBefore * before});
}

/// Those whose part of the exchange is missing. Whoever has spoken says whom it does not hear, so
/// that a new member need not find out by itself.
std::set<NodeNumber> awaited(const SyncProgress& sync) {
  std::set<NodeNumber> missing = sync.members;
  for (const auto& [sender, message] : sync.received) {
    missing.erase(sender);
    for (const NodeNumber silent : message.left_out) missing.erase(silent);
  }
  return missing;
}

/// What these members were to do and what they said meanwhile counts no longer.
void forget_members(Context& context, const std::set<NodeNumber>& lost) {
  SyncProgress& sync = context.state.sync;
  for (const NodeNumber node : lost) sync.component.erase(node);
  const auto from_lost = [&lost](const Delivery& delivery) {
    return lost.count(delivery.sender) > 0;
  };
  std::erase_if(sync.backlog, from_lost);
  std::erase_if(sync.carried, from_lost);
  on_members_lost(context, lost);
}

void hold_back(Context& context) {
  SyncProgress& sync = context.state.sync;
  sync.complete = false;
  sync.exchange.reset();
  sync.received.clear();
  context.state.negotiation.offers.clear();
  context.state.negotiation.choice.reset();
  std::move(sync.backlog.begin(), sync.backlog.end(), std::back_inserter(sync.carried));
  sync.backlog.clear();
  context.emit(Multicast{MarkMessage{.exchange = context.input.random}});
  watch_silence(context);
}

/// Incompatible members that have sent their state. They may not have left the group yet.
std::set<NodeNumber> incompatible_senders(const State& state) {
  std::set<NodeNumber> nodes;
  if (state.negotiation.choice) nodes = state.negotiation.choice->incompatible;
  std::erase_if(nodes, [&state](NodeNumber node) { return !state.sync.received.contains(node); });
  return nodes;
}

/// No member can rule out that a target has been back: it may have joined another partition, or
/// have left again during this exchange. The sender sets the mark, so that fencers of every release
/// build the same state. An administrator's "off" is spared: another fencing would turn the node
/// on.
std::vector<Operation> with_targets_in_doubt(std::vector<Operation> operations) {
  for (Operation& operation : operations) {
    const HistoryEntry& entry = operation.entry;
    const bool may_be_repeated = entry.action == Action::kReboot ||
                                 (entry.action == Action::kOff && is_by_controller(entry));
    if (operation.attempt > 0 && may_be_repeated) operation.target_returned = true;
  }
  return operations;
}

void send_state(Context& context, std::uint64_t exchange) {
  State& state = context.state;
  state.sync.exchange = exchange;
  SyncMessage message{.exchange = exchange,
                      .name = state.self.name,
                      .incarnation = announced_incarnation(state),
                      .absent = state.watchdogs.incarnations,
                      .state = {},
                      .left_out = state.sync.left_out,
                      .protocol = state.self.protocol,
                      .incumbent = state.negotiation.incumbent};
  for (const NodeNumber member : state.sync.members) message.absent.erase(member);
  if (speaks_for_component(state)) {
    message.state = {.history = state.history.entries(),
                     .operations = with_targets_in_doubt(state.operations),
                     .backlog = state.sync.carried};
  }
  context.emit(Multicast{std::move(message)});
}

/// A success that one side knows of stands against a failure on the other, which only says that
/// that side gave up.
void merge_history(History& history, const std::vector<HistoryEntry>& entries) {
  for (const HistoryEntry& entry : entries) {
    const HistoryEntry* known = history.find(entry.id);
    if (known == nullptr || !known->result.ok()) history.add(entry);
  }
}

/// Two sides may work on one operation. The side of a living requester counts, since only it goes
/// on when something fails; whoever waits on the other side waits for it too.
void merge(std::vector<Operation>& operations, Operation operation) {
  const auto known = std::find_if(
      operations.begin(), operations.end(),
      [&operation](const Operation& other) { return other.entry.id == operation.entry.id; });
  if (known == operations.end()) {
    operations.push_back(std::move(operation));
    return;
  }
  if (known->requesters.empty()) std::swap(*known, operation);
  for (const Requester& requester : operation.requesters) {
    auto& requesters = known->requesters;
    if (std::find(requesters.begin(), requesters.end(), requester) == requesters.end()) {
      requesters.push_back(requester);
    }
  }
}

/// Every member builds the same from the same messages, in the order of the members' numbers.
void merge_states(State& state) {
  // Ours is among what was received, from whoever speaks for us.
  History history;
  std::vector<Operation> operations;
  for (const auto& [sender, message] : state.sync.received) {
    merge_history(history, message.state.history);
    for (const Operation& operation : message.state.operations) {
      if (is_consistent(operation)) merge(operations, operation);
    }
  }
  state.history = std::move(history);
  state.operations = std::move(operations);
}

/// Operations that one side still works on and the other has ended: a success ends them for those
/// who wait, after a failure the side that works goes on.
void settle_ended(Context& context) {
  State& state = context.state;
  std::vector<std::string> ids;
  for (const Operation& operation : state.operations) ids.push_back(operation.entry.id);
  for (const std::string& id : ids) {
    const HistoryEntry* ended = state.history.find(id);
    if (ended == nullptr) continue;
    if (!ended->result.ok()) {
      state.history.remove(id);
      continue;
    }
    Operation& operation = *find_operation(state, id);
    operation.entry.delegate = ended->delegate;
    operation.target_returned = operation.target_returned || ended->target_returned;
    finish(context, id, {.result = ended->result, .date = ended->date});
  }
}

/// A target that was never away is marked too, which at worst fences it once more.
void mark_returned_targets(State& state, const std::set<NodeNumber>& present) {
  for (Operation& operation : state.operations) {
    const bool is_present = present.contains(target_number(state, operation));
    if (operation.attempt > 0 && is_present) operation.target_returned = true;
  }
}

/// Whom one of us does not hear, nobody does.
void agree_on_members(SyncProgress& sync) {
  for (const auto& [sender, message] : sync.received) {
    for (const NodeNumber node : message.left_out) {
      sync.members.erase(node);
      sync.left_out.insert(node);
    }
  }
}

/// What was held back, each message once, in an order that is the same everywhere.
std::vector<Delivery> take_pending(SyncProgress& sync) {
  std::vector<Delivery> pending;
  for (const auto& [sender, message] : sync.received) {
    for (const Delivery& delivery : message.state.backlog) {
      if (std::find(pending.begin(), pending.end(), delivery) == pending.end()) {
        pending.push_back(delivery);
      }
    }
  }
  std::move(sync.backlog.begin(), sync.backlog.end(), std::back_inserter(pending));
  std::erase_if(pending, [&sync](const Delivery& delivery) {
    return sync.left_out.count(delivery.sender) > 0;
  });
  sync.backlog.clear();
  sync.carried.clear();
  sync.received.clear();
  return pending;
}

void complete_exchange(Context& context, base::ProtocolLevel level) {
  SyncProgress& sync = context.state.sync;
  context.emit(CancelTimer{kSilenceTimer});
  agree_on_members(sync);
  merge_states(context.state);
  // Covers the operations that were sent without the mark.
  mark_returned_targets(context.state, sync.members);
  sync.complete = true;
  sync.component = sync.members;
  const std::set<NodeNumber> incompatible = incompatible_senders(context.state);
  const std::vector<Delivery> pending = take_pending(sync);
  settle_ended(context);
  if (!incompatible.empty()) on_members_lost(context, incompatible);
  join_operations(context);
  for (const Delivery& delivery : pending) apply(context, delivery);
  context.log(base::LogLevel::kInfo,
              cat("in agreement with ", sync.members.size() - 1,
                  " other fencers: ", context.state.history.entries().size(), " fencings known, ",
                  context.state.operations.size(), " under way, peer protocol level ", level));
  context.emit(HistoryNotice{});
}

void on_offer(Context& context, NodeNumber sender, const OfferMessage& message) {
  State& state = context.state;
  if (state.negotiation.choice || state.sync.exchange != message.exchange) return;
  state.negotiation.offers.emplace(sender, message);
  if (missing_offers(state).empty()) choose_protocol(context);
}

void on_sync(Context& context, NodeNumber sender, const SyncMessage& message) {
  SyncProgress& sync = context.state.sync;
  // Under its old id a renumbered node would look lost, and its watchdog would count as a fencing.
  std::erase_if(context.state.names, [&](const auto& entry) {
    return !sync.members.contains(entry.first) &&
           base::equal_ignoring_case(entry.second, message.name);
  });
  context.state.names[sender] = message.name;
  compare_fenced_boot(context, sender, message.incarnation);
  on_incarnation(context, sender, message.incarnation);
  on_absent_incarnations(context, message.absent);
  if (sync.complete || sync.exchange != message.exchange) return;
  sync.received[sender] = message;
  on_offer(context, sender,
           {.exchange = message.exchange,
            .protocol = message.protocol,
            .incumbent = message.incumbent,
            .left_out = message.left_out});
  const Negotiation& negotiation = context.state.negotiation;
  if (negotiation.choice && !negotiation.excluded && awaited(sync).empty()) {
    complete_exchange(context, negotiation.choice->level);
  }
}

/// All members of the exchange do the same here, whomever they had left out before.
void on_silence(Context& context, const SilenceMessage& message) {
  SyncProgress& sync = context.state.sync;
  if (sync.complete || sync.exchange != message.exchange) return;
  std::set<NodeNumber> silent = message.silent;
  for (const auto& [sender, spoken] : sync.received) silent.erase(sender);
  if (silent.empty()) return;
  if (silent.count(context.state.self.number) > 0) return context.emit(LeftOut{});
  for (const NodeNumber node : silent) {
    context.log(base::LogLevel::kError, cat("nothing is heard of the fencer of ",
                                            name_of(context.state, node), ", going on without it"));
    sync.members.erase(node);
    sync.left_out.insert(node);
  }
  forget_members(context, silent);
  hold_back(context);
}

struct Applier {
  Context& context;
  NodeNumber sender;
  void operator()(const RequestMessage& message) { on_request(context, sender, message); }
  void operator()(const AnswerMessage& message) { on_answer(context, sender, message); }
  void operator()(const PlanMessage& message) { on_plan(context, sender, message); }
  void operator()(const ResultMessage& message) { on_result(context, sender, message); }
  void operator()(const GiveUpMessage& message) { on_give_up(context, sender, message); }
  void operator()(const ConfirmMessage& message) { on_confirm(context, sender, message); }
  void operator()(const CleanupMessage& message) { on_cleanup(context, sender, message); }
  void operator()(const MarkMessage&) {}
  void operator()(const SyncMessage&) {}
  void operator()(const WaitMessage& message) { on_wait(context, sender, message); }
  void operator()(const SilenceMessage&) {}
  void operator()(const EndMessage&) {}
  void operator()(const OfferMessage&) {}
  void operator()(const PowerMessage&) {}
};

}  // namespace

void on_view(Context& context, const ViewChanged& event) {
  SyncProgress& sync = context.state.sync;
  const std::set<NodeNumber> lost = lost_members(sync, event);
  sync.members = event.members;
  std::erase_if(sync.left_out, [&event](NodeNumber node) {
    return event.members.count(node) == 0 || event.joined.count(node) > 0;
  });
  for (const NodeNumber node : sync.left_out) sync.members.erase(node);
  tell_change(context, lost, event);
  end_fenced_boots(context, event.joined);
  note_split(context);
  note_members(context, event.joined);
  if (!event.joined.empty()) allow_next_logins(context.state);
  end_races_of_members(context);
  if (!lost.empty()) forget_members(context, lost);
  if (sync.component.empty()) sync.component.insert(context.state.self.number);
  // A target may leave again before the exchange ends. That exchange replaces all operations with
  // those that were sent, so members that do not set the mark here still build the same state.
  mark_returned_targets(context.state, event.joined);
  if (!sync.complete || !event.joined.empty()) hold_back(context);
  withdraw_offers(context);
  on_fencers_changed(context, lost);
  cancel_waiting_for_rejoined(context);
}

void on_delivery(Context& context, const Delivery& delivery) {
  SyncProgress& sync = context.state.sync;
  if (const auto* mark = std::get_if<MarkMessage>(&delivery.message)) {
    // Of whoever is left out, too: new members do not know that yet, and all must take the same.
    if (!sync.complete && !sync.exchange) send_state(context, mark->exchange);
  } else if (sync.left_out.count(delivery.sender) > 0) {
    return;
  } else if (const auto* message = std::get_if<SyncMessage>(&delivery.message)) {
    on_sync(context, delivery.sender, *message);
  } else if (const auto* offer = std::get_if<OfferMessage>(&delivery.message)) {
    on_offer(context, delivery.sender, *offer);
  } else if (const auto* silence = std::get_if<SilenceMessage>(&delivery.message)) {
    on_silence(context, *silence);
  } else if (const auto* end = std::get_if<EndMessage>(&delivery.message)) {
    // It says itself whether it still counts.
    on_end_order(context, delivery.sender, *end);
  } else if (const auto* power = std::get_if<PowerMessage>(&delivery.message)) {
    on_power_message(context, delivery.sender, *power);
  } else if (sync.complete) {
    apply(context, delivery);
  } else {
    sync.backlog.push_back(delivery);
  }
}

void on_silence_due(Context& context) {
  const SyncProgress& sync = context.state.sync;
  if (sync.complete) return;
  watch_silence(context);
  // Before the choice of a level, a member that defers its state is waiting, not silent.
  std::set<NodeNumber> silent =
      context.state.negotiation.choice ? awaited(sync) : missing_offers(context.state);
  // What this node said did not come back: it is not the others that nothing is heard of.
  if (!sync.exchange || silent.count(context.state.self.number) > 0) return;
  context.emit(Multicast{SilenceMessage{.exchange = *sync.exchange, .silent = std::move(silent)}});
}

void apply(Context& context, const Delivery& delivery) {
  std::visit(Applier{.context = context, .sender = delivery.sender}, delivery.message);
}

}  // namespace systole::fencing
