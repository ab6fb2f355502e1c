#include "fencing/witness/core/guard.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "lib/base/check.h"
#include "lib/base/strings.h"

namespace systole::witness {
namespace {

using model::GuardRequest;

constexpr Milliseconds kQuestionInterval{1000};
/// The peer is present if it has answered a question that is younger than this.
constexpr Milliseconds kPresenceLasts{2500};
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

}  // namespace

Guard::Guard(std::string run_id, Milliseconds now, Promises promises, BootMemory memory)
    : run_id_(std::move(run_id)),
      promises_(std::move(promises)),
      memory_(std::move(memory)),
      record_(now, promises_.revision.value_or(0)),
      peer_unheard_since_(now),
      peer_unconfirmed_since_(now) {}

Decision Guard::step(const Observation& seen, const Event& event) {
  seen_ = seen;
  observe();
  std::visit([this](const auto& each) { on(each); }, event);
  follow_wishes();
  if (is_sole() || !seen.is_armed) extend_lease(seen.now);
  const auto* asked = std::get_if<Asked>(&event);
  Decision decision{.says_yes = asked != nullptr && answer(*asked),
                    .must_reset = must_reset_,
                    .lease_end = lease_end(),
                    .is_active = is_active(),
                    .report = report()};
  if (seen.is_armed) decision.call = record_.next_call(seen.now, holder_to_write(), hears_peer());
  decision.message = message_to_send();
  CHECK(!decision.says_yes || is_sole() || asked->request == GuardRequest::kGoodbye);
  return decision;
}

void Guard::observe() {
  const Milliseconds now = seen_.now;
  if (promises_.id != seen_.id) {
    promises_.id = seen_.id;
    promises_.revision.reset();
    record_.start_over(now);
  }
  // The status that the winner brings along says nothing about a node that has had no lease.
  if (memory_.lease_end) {
    memory_.running = std::max(seen_.running, now < lease_end() ? 0 : memory_.running.value_or(0));
  }
  if (seen_.has_manager) memory_.is_leaving = false;
  if (seen_.is_peer_member != true) peer_unheard_since_ = now;
  if (now - peer_unheard_since_.value_or(now) > kGuardStartTime) memory_.is_peer_unguarded = true;
  if (seen_.saved) {
    is_override_on_disk_ = seen_.saved->overrides;
    is_waiver_on_disk_ = !seen_.saved->waiver.empty();
  }
  is_override_on_disk_ |= promises_.overrides;
  is_waiver_on_disk_ |= has_waived();
  if (!is_sole()) {
    peer_unconfirmed_since_ = now;
    if (record_.is_silent(now) || !seen_.has_carrier) cut_off_at_ = now;
  }
  settle_debts();
}

/// Rule 5.
void Guard::settle_debts() {
  if (seen_.unsynced) {
    std::vector<std::string> owed;
    for (const std::string_view mirror : base::split(memory_.owed, ",")) {
      if (seen_.unsynced->contains(std::string(mirror))) owed.emplace_back(mirror);
    }
    memory_.owed = base::join(owed, ",");
    if (seen_.unsynced->empty()) memory_.is_past_settled = true;
  }
  const bool was_not_sole = record_.is_current() && record_.holder() != seen_.name &&
                            hears_peer() && !peer_.has_waived && !is_sole();
  if (was_not_sole) memory_.is_past_settled = true;
}

bool Guard::is_clear() const {
  return !is_sole() && !owes() && memory_.request.empty() && promises_.deposed.empty() &&
         !is_override_on_disk_;
}

void Guard::want() {
  if (!is_wanted()) wanted_since_ = seen_.now;
  wanted_until_ = seen_.now + kWishLasts;
}

void Guard::on(const Asked& asked) {
  if (asked.request == GuardRequest::kGoodbye) {
    memory_.is_leaving = true;
    return;
  }
  if (asked.request == GuardRequest::kOverride && !hears_peer()) {
    promises_.overrides = !memory_.holds;
    promises_.waiver.clear();
    promises_.deposed = new_token();
  }
  if (asked.request == GuardRequest::kDepose) withholds_until_ = seen_.now + kWithholdingLasts;
  // Rule 10.
  const bool could_serve = weight() > 0 || !(seen_.is_stale || seen_.is_drained);
  if (could_serve || is_sole() || asked.request == GuardRequest::kWriteAlone) want();
}

void Guard::on(const PeerMessage& message) {
  peer_ = message;
  peer_unheard_since_.reset();
  memory_.is_peer_unguarded = !message.is_armed;
  // Rule 9.
  if (message.accepts == promises_.deposed) promises_.deposed.clear();
  const bool is_deposed = !message.deposes.empty() && message.deposes != own_.accepts;
  if (is_deposed && is_active() && !is_sole()) must_reset_ = true;
  own_.accepts = must_reset_ ? "" : message.deposes;
  follow_questions(message);
  follow_waivers(message);
}

/// Rule 6.
void Guard::follow_questions(const PeerMessage& message) {
  if (own_.answers != message.question) {
    own_.answers = message.question;
    own_.confirms = promises_.deposed.empty() && !(is_sole() && seen_.now < withholds_until_);
    if (own_.confirms) peer_unconfirmed_since_ = seen_.now;
  }
  const std::string prefix = run_id_ + "@";
  if (!message.answers.starts_with(prefix)) return;
  const auto time = base::parse_integer<std::int64_t>(message.answers.substr(prefix.size()));
  if (!time || Milliseconds(*time) > seen_.now) return;
  const Milliseconds asked_at(*time);
  peer_present_until_ = asked_at + kPresenceLasts;
  if (cut_off_at_ < asked_at) cut_off_at_.reset();
  if (message.confirms) extend_lease(asked_at);
}

/// Rule 3.
void Guard::follow_waivers(const PeerMessage& message) {
  if (!memory_.request.empty() && message.grants == memory_.request) memory_.is_granted = true;
  if (message.is_clear) promises_.waiver.clear();
  if (!message.requests.empty() && seen_.is_armed && (has_waived() || is_clear())) {
    promises_.waiver = message.requests;
    record_.abandon_write();
  }
}

/// Rules 2 and 6.
void Guard::on(const RecordResult& result) {
  const std::optional<Milliseconds> asked_at = record_.finish(seen_.now, result);
  if (!asked_at) return;
  promises_.revision = record_.revision();
  // Only a person's override takes the record from its holder.
  if (record_names_peer()) memory_.holds = false;
  if (record_names_peer() || has_waived()) return;
  extend_lease(*asked_at);
  if (result.was_written && !result.holder.empty() && seen_.is_armed) {
    memory_.holds = true;
    promises_.overrides = false;
  }
}

void Guard::extend_lease(Milliseconds asked_at) {
  memory_.lease_end = std::max(lease_end(), asked_at + model::kWitnessLease).count();
}

void Guard::follow_wishes() {
  const bool is_peer_idle = peer_.weight == 0;
  // The witness may die next, and the only node that serves must not depend on it then.
  if (seen_.is_peer_member == false && is_peer_idle && weight() > 0) want();
  if (!hears_peer()) return;
  // Until Corosync stops, a waiver can still replace a witness that has only just failed.
  if (is_peer_idle && goes_on() && (memory_.is_leaving || peer_.is_leaving)) want();
  if (is_wanted()) {
    const bool needs_waiver =
        seen_.is_armed && !is_sole() && (!has_witness() || record_names_peer());
    if (needs_waiver && !is_bound() && memory_.request.empty()) memory_.request = new_token();
    return;
  }
  // Rule 5.
  if (!owes() && promises_.deposed.empty())
    memory_.holds = memory_.is_granted = promises_.overrides = false;
  if (!memory_.is_granted) memory_.request.clear();
}

std::optional<std::string> Guard::holder_to_write() const {
  if (seen_.name.empty() || memory_.holds) return std::nullopt;
  // The peer has waived its right or is off, so its name may be replaced.
  if (is_sole()) return seen_.name;
  if (!is_wanted()) {
    const bool gives_back = record_.holder() == seen_.name && is_clear() && hears_peer();
    return gives_back ? std::optional<std::string>("") : std::nullopt;
  }
  if (is_bound() || record_names_peer() || (hears_peer() && peer_.is_sole)) return std::nullopt;
  // Rules 10 and 11.
  const std::int64_t other = peer_.weight.value_or(0);
  const bool goes_first = weight() > other || (weight() == other && seen_.name < peer_.name);
  const bool has_waited = seen_.now >= wanted_since_ + model::kWitnessHeadStart &&
                          !is_late_port_possible(cut_off_at_, seen_.now);
  return goes_first || has_waited || hears_peer() ? std::optional(seen_.name) : std::nullopt;
}

bool Guard::answer(const Asked& asked) {
  if (asked.request == GuardRequest::kGoodbye) {
    return !hears_peer() || is_sole() || peer_.is_sole ||
           (weight() > 0 ? peer_.weight != 0 : !peer_.goes_on);
  }
  if (!is_sole()) return false;
  if (asked.request == GuardRequest::kWriteAlone &&
      std::ranges::count(base::split(memory_.owed, ","), asked.mirror) == 0) {
    memory_.owed += base::cat(memory_.owed.empty() ? "" : ",", asked.mirror);
  }
  if (asked.request != GuardRequest::kOutwait && asked.request != GuardRequest::kDepose)
    return true;
  // Rules 8 and 11.
  if (seen_.now < peer_unconfirmed_since_ + model::kWitnessLease + model::kWitnessMargin ||
      is_late_port_possible(cut_off_at_, seen_.now)) {
    return false;
  }
  if (asked.request == GuardRequest::kOutwait) return true;
  if (memory_.is_peer_unguarded) return false;
  // An earlier acceptance says nothing about the services that the peer has got since.
  promises_.deposed = new_token();
  return true;
}

std::optional<PeerMessage> Guard::message_to_send() {
  if (seen_.is_peer_member != true) {
    next_question_ = {};
  } else if (seen_.now >= next_question_) {
    own_.question = base::cat(run_id_, "@", seen_.now.count());
    next_question_ = seen_.now + (seen_.now < lease_end() ? kQuestionInterval : kGuardTick);
  }
  own_.name = seen_.name;
  own_.weight = weight();
  own_.is_armed = seen_.is_armed;
  own_.goes_on = goes_on();
  own_.is_sole = is_sole();
  own_.is_clear = is_clear();
  own_.is_leaving = memory_.is_leaving;
  own_.requests = memory_.request;
  own_.has_waived = has_waived();
  own_.grants = seen_.saved && seen_.saved->waiver == promises_.waiver ? promises_.waiver : "";
  own_.deposes = promises_.deposed;
  return std::exchange(sent_, own_) == own_ ? std::nullopt : std::optional(own_);
}

model::WitnessReport Guard::report() const {
  const bool is_peer_clear = hears_peer() && peer_.is_clear;
  return {.id = seen_.id,
          .trouble = seen_.is_armed ? record_.trouble(seen_.now)
                                    : std::string(model::witness_trouble::kUnarmed),
          .holder = record_.holder(),
          .is_sole = is_sole(),
          .is_clear = is_clear(),
          .is_barred = !is_sole() && (is_bound() || (record_names_peer() && !is_peer_clear)),
          .is_stale = seen_.is_stale,
          .is_held = is_active() && seen_.now >= lease_end(),
          .hears_peer = hears_peer()};
}

std::string Guard::new_token() {
  return base::cat(run_id_, ".", ++tokens_);
}

}  // namespace systole::witness
