#include "fencing/witness/core/guard.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "lib/base/check.h"
#include "lib/base/strings.h"
#include "lib/model/survivor.h"

namespace systole::witness {
namespace {

using model::GuardRequest;

constexpr Milliseconds kWishLasts{1500};
/// This is short, so that a peer that rejoins gets its lease back soon.
constexpr Milliseconds kWithholdingLasts{600};
/// The ports of a switch return at different times.
constexpr Milliseconds kLatePortTime{30000};
/// A member whose guard has not spoken by then may lack the witness's settings.
constexpr Milliseconds kGuardStartTime{30000};

bool is_late_port_possible(const std::optional<Milliseconds>& cut_off_at, Milliseconds now) {
  return cut_off_at && now < *cut_off_at + kLatePortTime;
}

bool has_no_writes_of_its_own(CopyState state) {
  return state == CopyState::kInSync || state == CopyState::kCatchingUp;
}

std::optional<Milliseconds> time_of(std::optional<std::int64_t> count) {
  return count ? std::optional(Milliseconds(*count)) : std::nullopt;
}

std::optional<std::int64_t> count_of(std::optional<Milliseconds> time) {
  return time ? std::optional(time->count()) : std::nullopt;
}

}  // namespace

Guard::Guard(const std::string& run_id, Milliseconds now, Promises promises, BootMemory memory)
    : run_id_(run_id),
      rights_(std::move(memory.tenures), std::move(promises.promised)),
      lease_(run_id, time_of(memory.lease_end)),
      peer_lease_(now, time_of(memory.peer_lease_end)),
      identity_(memory.boot.id.empty() ? Boot{.id = run_id} : memory.boot),
      record_(promises.id, now, promises.revision.value_or(0)),
      running_(memory.running),
      is_leaving_(memory.is_leaving),
      is_peer_unguarded_(memory.is_peer_unguarded),
      peer_unheard_since_(now),
      deposed_(std::move(promises.deposed)) {}

Promises Guard::promises() const {
  const std::int64_t revision = record_.revision();
  return {rights_.promised(), deposed_, record_.id(),
          revision > 0 ? std::optional(revision) : std::nullopt};
}

BootMemory Guard::memory() const {
  return {.tenures = rights_.tenures(),
          .lease_end = count_of(lease_.end()),
          .running = running_,
          .is_leaving = is_leaving_,
          .is_peer_unguarded = is_peer_unguarded_,
          .peer_lease_end = count_of(peer_lease_.known_end()),
          .boot = identity_.boot()};
}

Decision Guard::step(const Observation& seen, const Event& event) {
  seen_ = seen;
  observe();
  std::visit([this](const auto& each) { on(each); }, event);
  renew_wishes();
  follow_rights();
  if (is_sole() || !needs_lease()) lease_.extend(seen.now);
  const auto* asked = std::get_if<Asked>(&event);
  Decision decision{
      .says_yes = asked != nullptr && answer(*asked),
      .must_reset = must_reset_,
      .needs_lease = needs_lease(),
      .lease_end = lease_.end().value_or(Milliseconds()),
      .address_end = lease_.address_end(),
      .tick = std::min(model::question_interval(lease_.term()) / 2, kLongestGuardTick),
      .probes_corosync = suspects_own_sending(),
      .successor = record_.successor(),
      .is_active = is_active(),
      .report = report()};
  if (seen.is_armed) decision.call = record_.next_call(seen.now, record_to_write(), hears_peer());
  decision.message = message_to_send();
  CHECK(!decision.says_yes || asked->request == GuardRequest::kGoodbye ||
        (asked->mirror.empty() ? is_sole() : rights_.owns(copy_right(asked->mirror))));
  CHECK(!decision.report.is_held || (decision.needs_lease && !decision.report.is_sole));
  CHECK(!decision.report.is_sole || !decision.report.is_barred);
  return decision;
}

void Guard::observe() {
  const Milliseconds now = seen_.now;
  if (record_.id() != seen_.id) record_.start_over(seen_.id, now);
  lease_.set_term(term(), now);
  record_.set_term(lease_.term());
  // The status that the winner brings along says nothing about a node that has had no lease.
  if (lease_.end())
    running_ = std::max(seen_.running, lease_.is_valid(now) ? 0 : running_.value_or(0));
  // A copy without usable data gains no writes, whether it stays connected or not.
  std::erase_if(compared_, [&](const auto& each) {
    return copy_state(each) != CopyState::kBypassed && copy_state(each) != CopyState::kBehind;
  });
  for (const auto& [mirror, state] : seen_.copies) {
    if (has_no_writes_of_its_own(state)) compared_.insert(mirror);
  }
  if (seen_.has_manager) is_leaving_ = false;
  if (seen_.is_peer_member != true) peer_unheard_since_ = now;
  if (now - peer_unheard_since_.value_or(now) > kGuardStartTime) is_peer_unguarded_ = true;
  if (!is_sole() && (record_.is_cut_off(now) || !seen_.has_carrier)) cut_off_at_ = now;
}

void Guard::on(const Asked& asked) {
  if (asked.request == GuardRequest::kGoodbye) {
    is_leaving_ = true;
    return;
  }
  const bool is_for_mirror = !asked.mirror.empty();
  const std::string right = is_for_mirror ? copy_right(asked.mirror) : std::string(kSoleRight);
  if (asked.request == GuardRequest::kOverride && (is_for_mirror || !hears_peer())) {
    if (!is_for_mirror && !is_sole()) peer_lease_.assume_confirmed(seen_.now, peer_term());
    rights_.force(right, record_.revision());
    if (!is_for_mirror) deposed_ = new_token();
  }
  if (asked.request == GuardRequest::kDepose) withholds_until_ = seen_.now + kWithholdingLasts;
  wish(right);
  // Rule 11: after a split, the winner gets all mirrors.
  if (is_for_mirror && !hears_peer() && needs_win(asked.mirror)) wish(kSoleRight);
}

void Guard::on(const PeerMessage& message) {
  peer_ = message;
  peer_heard_at_ = seen_.now;
  // Release 0.6 waits only for the fixed term.
  lease_.set_term(term(), seen_.now);
  identity_.meet_peer();
  peer_unheard_since_.reset();
  is_peer_unguarded_ = !message.is_armed;
  // Rule 9.
  if (message.accepts == deposed_) deposed_.clear();
  const bool is_deposed = !message.deposes.empty() && message.deposes != accepted_;
  if (is_deposed && is_active() && !is_sole()) must_reset_ = true;
  accepted_ = must_reset_ ? "" : message.deposes;
  // Rule 6.
  const bool confirms = deposed_.empty() && !(is_sole() && seen_.now < withholds_until_);
  if (lease_.answer(message.lease, confirms) && confirms)
    peer_lease_.assume_confirmed(seen_.now, peer_term());
  // The record may have allowed a longer lease since this message, and a sole node need not read
  // it.
  if (!is_sole()) peer_lease_.learn_term(seen_.now, peer_term());
  if (cut_off_at_ < lease_.hear(message.lease, seen_.now)) cut_off_at_.reset();
  RightsMessage rights = message.rights;
  if (!seen_.is_armed) rights.requests.clear();
  const Rights before = rights_;
  if (rights_.hear(rights)) record_.abandon_write();
  // Rule 8. Until a promise, the peer may have used the witness. Until its end, it may have been
  // sole.
  if (rights_ != before) peer_lease_.assume_confirmed(seen_.now, peer_term());
}

void Guard::on(const RecordResult& result) {
  const bool has_peer_relied = record_.record().entry_of_others(seen_.name).relies;
  const std::optional<RecordView::Answer> answer = record_.finish(seen_.now, result);
  if (!answer) return;
  // Rule 8. A revision that this node has missed may have let the witness confirm the peer.
  if (answer->follows_previous ? has_peer_relied && !is_sole() : !confines_peer())
    peer_lease_.assume_confirmed(
        seen_.now, std::max(result.record.entry_of_others(seen_.name).term, peer_term()));
  if (!seen_.is_armed || seen_.name.empty()) return;
  const NodeEntry own = result.record.entry_of(seen_.name);
  identity_.read(own, contact());
  if (identity_.is_displaced(contact())) return;
  rights_.read(result, seen_.name);
  // Rule 6.
  if (own.relies && !result.record.names_other(kSoleRight, seen_.name) &&
      !rights_.is_bound(kSoleRight))
    lease_.extend(answer->called_at, own.term);
}

void Guard::wish(std::string_view right) {
  const auto [entry, is_new] = wishes_.try_emplace(std::string(right), Wish{.since = seen_.now});
  entry->second.until = seen_.now + kWishLasts;
  if (is_new && !mirror_of_right(right).empty()) lease_.ask_soon();
}

/// Rules 4, 5 and 10.
void Guard::renew_wishes() {
  const Configuration& configuration = seen_.configuration;
  for (const auto& [mirror, state] : seen_.copies) {
    if (state == CopyState::kAhead) wish(copy_right(mirror));
  }
  const bool is_peer_idle = peer_ && peer_->weight == 0;
  // The witness may die next, and the only node that serves must not depend on it then.
  if (seen_.is_peer_member == false && is_peer_idle && weight() > 0) wish(kSoleRight);
  // A node that can receive but not send forms its new membership much later than its peer. One
  // whose own Corosync hangs never does, and must lose.
  if (suspects_own_sending() && seen_.now >= peer_heard_at_ + seen_.tolerance &&
      seen_.corosync_answered_at >= peer_heard_at_ + seen_.tolerance * 2 / 3)
    wish(kSoleRight);
  // Until Corosync stops, a promise can still replace a witness that has only just failed.
  if (hears_peer() && is_peer_idle && goes_on() && (is_leaving_ || peer_->is_leaving)) {
    wish(kSoleRight);
    if (peer_->is_leaving && !trouble().empty()) wish_for_left_copies();
  }
  std::erase_if(wishes_, [&](const auto& each) { return each.second.until <= seen_.now; });
  if (!could_serve() && !is_sole()) wishes_.erase(std::string(kSoleRight));
  if (seen_.name.empty()) return;
  if (configuration.fences_by_lease) {
    wishes_.erase(lease_right(seen_.name));
    if (wishes_.contains(kSoleRight)) wish(lease_right(configuration.peer));
  } else if (configuration.has_quorum) {
    wish(lease_right(seen_.name));
  }
}

/// Their promotions may come after the peer has gone.
void Guard::wish_for_left_copies() {
  for (const auto& [mirror, state] : seen_.copies) {
    const std::string right = copy_right(mirror);
    if (state == CopyState::kUnknown && peer_->rights.idle.contains(right)) wish(right);
  }
}

void Guard::follow_rights() {
  RightSet wanted;
  if (!identity_.is_on_probation(contact())) {
    for (const auto& each : wishes_) wanted.insert(each.first);
  }
  rights_.follow(wanted, settled_rights());
  if (!seen_.is_armed || !hears_peer()) return;
  for (const std::string& right : wanted) {
    if (!trouble().empty() || record_.record().names_other(right, seen_.name))
      rights_.request(right, new_token());
  }
}

/// Rule 3.
RightSet Guard::settled_rights() const {
  const Configuration& configuration = seen_.configuration;
  RightSet settled;
  for (const auto& [mirror, state] : seen_.copies) {
    if (has_no_writes_of_its_own(state)) settled.insert(copy_right(mirror));
  }
  if (configuration.fences_by_lease) settled.insert(lease_right(seen_.name));
  if (!hears_peer() || !deposed_.empty()) return settled;
  settled.emplace(kSoleRight);
  settled.insert(lease_right(peer_->name));
  return settled;
}

/// Rules 10 and 12.
bool Guard::is_turn_to_be_sole() const {
  const auto wished = wishes_.find(kSoleRight);
  if (wished == wishes_.end() || is_barred(kSoleRight) ||
      record_.record().names_other(kSoleRight, seen_.name)) {
    return false;
  }
  // A peer that is alive would have renewed its lease at the witness by now.
  const bool is_peer_lease_over = seen_.now + lease_.term() / 2 >= peer_lease_.end();
  const bool has_waited = seen_.now >= wished->second.since + model::head_start(lease_.term());
  return goes_first() || hears_peer() ||
         ((has_waited || is_peer_lease_over) && !is_late_port_possible(cut_off_at_, seen_.now));
}

/// This node should win, and its peer is a member that has fallen silent.
bool Guard::suspects_own_sending() const {
  return seen_.is_peer_member == true && !peer_unheard_since_ && weight() > 0 && goes_first() &&
         !is_sole() && seen_.now >= peer_heard_at_ + seen_.tolerance * 2 / 3;
}

bool Guard::goes_first() const {
  return peer_ ? model::runs_more(weight(), seen_.name, peer_->weight.value_or(0), peer_->name)
               : weight() > 0;
}

/// Rule 11. Nobody takes over from a node that has left in maintenance with its services.
bool Guard::needs_win(std::string_view mirror) const {
  const bool has_left = is_leaving_ && weight() > 0;
  const bool has_peer_left = peer_ && peer_->is_leaving && peer_->weight > 0;
  return copy_state(mirror) != CopyState::kAhead && !has_left && !has_peer_left;
}

/// The wanted rights that this node should take now, if they are free. Safety does not depend on
/// this choice.
RightSet Guard::due_rights() const {
  const bool wins = is_sole() || is_turn_to_be_sole();
  RightSet due;
  for (const auto& [right, wished] : wishes_) {
    const std::string_view mirror = mirror_of_right(right);
    const bool needs_no_win = mirror.empty()
                                  ? right == lease_right(seen_.name)
                                  : !needs_win(mirror) || lease_.is_confirmed_since(wished.since);
    if ((wins || needs_no_win) && !is_barred(right)) due.insert(right);
  }
  return due;
}

std::optional<Record> Guard::record_to_write() const {
  if (seen_.name.empty()) return std::nullopt;
  const Record& present = record_.record();
  std::optional<Record> wanted;
  Record next = present;
  if (identity_.is_displaced(contact())) {
    identity_.sign(next.nodes[seen_.name], contact());
  } else {
    wanted = rights_.next_record(present, seen_.name, due_rights());
    next = wanted.value_or(present);
    divide_all_rights(next);
    unlist_own_copies(next);
    remove_replaced_node(next);
    update_own_entry(next, wanted || next != present);
  }
  return wanted || next != present ? std::optional(next) : std::nullopt;
}

/// The parts can then be given back one by one.
void Guard::divide_all_rights(Record& next) const {
  const std::string owner(next.owner_of(kAllRights));
  const bool may_divide = owner == seen_.name || (hears_peer() && owner != peer_->name);
  if (owner.empty() || !may_divide || !seen_.configuration.has_quorum) return;
  next.owners.erase(std::string(kAllRights));
  next.owners.emplace(kSoleRight, owner);
  for (const std::string& mirror : seen_.configuration.mirrors)
    next.owners.emplace(copy_right(mirror), owner);
}

/// Rule 4. The guard of the healthy copy does this itself, unless it is dead.
void Guard::unlist_own_copies(Record& next) const {
  const std::string& peer = seen_.configuration.peer;
  if (peer.empty() || !lease_.needs_witness(seen_.now)) return;
  for (const std::string& mirror : compared_) {
    if (copy_state(mirror) != CopyState::kInSync && rights_.is_idle(copy_right(mirror)))
      next.owners.emplace(copy_right(mirror), peer);
  }
}

/// A node that has been replaced by one with another name cannot remove its own entries.
void Guard::remove_replaced_node(Record& next) const {
  if (!hears_peer()) return;
  const auto is_third = [&](const std::string& node) {
    return node != seen_.name && node != peer_->name;
  };
  std::erase_if(next.owners, [&](const auto& entry) {
    return is_third(entry.second) && rights_.is_idle(entry.first) &&
           peer_->rights.idle.contains(entry.first);
  });
  if (next.nodes.contains(seen_.name))
    std::erase_if(next.nodes, [&](const auto& entry) { return is_third(entry.first); });
}

/// Rule 6. `is_written` says that the record changes anyway.
void Guard::update_own_entry(Record& next, bool is_written) const {
  if (next.nodes.empty()) {
    // Release 0.6 can read only version 2.
    if (!hears_peer() || !peer_->lease.term || peer_->name.empty()) return;
    const NodeEntry fixed = next.entry_of(seen_.name);
    next.nodes = {{seen_.name, fixed}, {peer_->name, fixed}};
  }
  NodeEntry& entry = next.nodes[seen_.name];
  const NodeEntry before = entry;
  entry.relies = lease_.needs_witness(seen_.now) &&
                 (before.relies || (needs_lease() && !is_barred(kSoleRight)));
  identity_.sign(entry, contact());
  // Reads with the old entry go on until this write takes effect, so its term must not shrink.
  if (before.relies) {
    entry.term = std::max(before.term, lease_.term());
  } else if (is_written || entry != before || hears_peer()) {
    entry.term = lease_.term();
  }
}

bool Guard::answer(const Asked& asked) {
  if (asked.request == GuardRequest::kGoodbye) {
    return !hears_peer() || is_sole() || peer_->rights.owned.contains(kSoleRight) ||
           (weight() > 0 ? peer_->weight != 0 : !peer_->goes_on);
  }
  if (!asked.mirror.empty()) return rights_.owns(copy_right(asked.mirror));
  if (!is_sole()) return false;
  if (asked.request != GuardRequest::kOutwait && asked.request != GuardRequest::kDepose)
    return true;
  // Rules 8 and 12.
  if (seen_.now < peer_lease_.end() || is_late_port_possible(cut_off_at_, seen_.now)) return false;
  if (asked.request == GuardRequest::kOutwait) return true;
  if (is_peer_unguarded_ || !may_rely_on_lease()) return false;
  // An earlier acceptance says nothing about the services that the peer has got since.
  deposed_ = new_token();
  return true;
}

std::optional<PeerMessage> Guard::message_to_send() {
  if (seen_.is_peer_member == true) {
    lease_.ask(seen_.now);
  } else {
    lease_.ask_soon();
  }
  PeerMessage message{.name = seen_.name,
                      .weight = weight(),
                      .is_armed = seen_.is_armed,
                      .goes_on = goes_on(),
                      .is_leaving = is_leaving_,
                      .deposes = deposed_,
                      .accepts = accepted_,
                      .lease = lease_.message(),
                      .rights = rights_.message(seen_.saved ? seen_.saved->promised : RightMap())};
  if (is_clear()) message.rights.idle.emplace(kAllRights);
  return std::exchange(sent_, message) == message ? std::nullopt : std::optional(message);
}

model::WitnessReport Guard::report() const {
  std::vector<std::string> unlisted;
  for (const std::string& mirror : seen_.configuration.mirrors) {
    if (is_barred(copy_right(mirror))) unlisted.push_back(mirror);
  }
  const std::string lease = lease_right(seen_.configuration.peer);
  return {.id = seen_.id,
          .trouble = trouble(),
          .holder = std::string(record_.record().owner_of(kSoleRight)),
          .is_sole = is_sole(),
          .is_clear = is_clear(),
          .is_barred = is_barred(kSoleRight),
          .is_stale = is_stale(),
          .is_held = is_active() && !lease_.is_valid(seen_.now),
          .hears_peer = hears_peer(),
          .unlisted = base::join(unlisted, ","),
          .is_peer_unleased = seen_.configuration.fences_by_lease && is_barred(lease),
          .has_clone = identity_.has_clone(contact())};
}

std::string Guard::trouble() const {
  if (!seen_.is_armed) return std::string(model::witness_trouble::kUnarmed);
  if (identity_.is_displaced(contact())) return std::string(model::witness_trouble::kDisplaced);
  return record_.trouble(seen_.now);
}

Milliseconds Guard::term() const {
  const bool may_have_old_peer = record_.record().nodes.empty() || (peer_ && !peer_->lease.term);
  return std::min(model::term_for(seen_.tolerance),
                  may_have_old_peer ? model::kFixedTerm : model::kLongestTerm);
}

/// As the peer has named it last. Before that, PeerLease assumes the longest one.
Milliseconds Guard::peer_term() const {
  if (!peer_) return lease_.term();
  return std::clamp(time_of(peer_->lease.term).value_or(model::kFixedTerm), Milliseconds(),
                    model::kLongestTerm);
}

/// Rule 5.
bool Guard::may_rely_on_lease() const {
  return rights_.owns(lease_right(seen_.configuration.peer));
}

bool Guard::needs_lease() const {
  const Configuration& configuration = seen_.configuration;
  if (configuration.has_quorum && configuration.has_one_node && seen_.is_peer_member != true)
    return false;
  return seen_.is_armed &&
         (configuration.fences_by_lease || !rights_.owns(lease_right(seen_.name)));
}

/// The peer has the right, or may have it.
bool Guard::is_barred(std::string_view right) const {
  if (rights_.owns(right)) return false;
  if (rights_.is_bound(right)) return true;
  if (hears_peer() && peer_->rights.owned.contains(right)) return true;
  const bool is_given_back = hears_peer() && peer_->rights.idle.contains(right);
  return record_.record().names_other(right, seen_.name) && !is_given_back;
}

bool Guard::is_stale() const {
  const Configuration& configuration = seen_.configuration;
  return !configuration.mirrors.empty() && !configuration.has_unmirrored_service &&
         std::ranges::all_of(configuration.mirrors, [&](const std::string& mirror) {
           return copy_state(mirror) >= CopyState::kCatchingUp || is_barred(copy_right(mirror));
         });
}

bool Guard::is_clear() const {
  const Configuration& configuration = seen_.configuration;
  return configuration.has_quorum && rights_.is_idle(kSoleRight) &&
         std::ranges::all_of(configuration.mirrors, [&](const std::string& mirror) {
           return rights_.is_idle(copy_right(mirror));
         });
}

CopyState Guard::copy_state(std::string_view mirror) const {
  const auto found = seen_.copies.find(mirror);
  return found == seen_.copies.end() ? CopyState::kUnknown : found->second;
}

std::string Guard::new_token() {
  return base::cat(run_id_, ".", ++tokens_);
}

}  // namespace systole::witness
