#include "fencing/witness/core/lease.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::witness {
namespace {

constexpr Milliseconds kUrgentQuestionInterval{250};
/// The status shows a peer that is not present, and must not flicker with a short term.
constexpr Milliseconds kShortestPresence{2500};

}  // namespace

void Lease::set_term(Milliseconds term, Milliseconds now) {
  if (term == term_) return;
  term_ = term;
  message_.term = term.count();
  ++terms_;
  ask_soon();
  if (end_) end_ = std::min(*end_, now + term);
}

void Lease::extend(Milliseconds asked_at, Milliseconds limit) {
  end_ = std::max(end_.value_or(Milliseconds()), asked_at + std::min(term_, limit));
}

void Lease::ask(Milliseconds now) {
  if (now < next_question_) return;
  message_.question = base::cat(question_prefix(), now.count());
  const Milliseconds interval = model::question_interval(term_);
  next_question_ = now + (is_valid(now) ? interval : std::min(interval, kUrgentQuestionInterval));
}

bool Lease::answer(const LeaseMessage& peer, bool confirms) {
  if (message_.answers == peer.question) return false;
  message_.answers = peer.question;
  message_.confirms = confirms;
  return true;
}

std::optional<Milliseconds> Lease::hear(const LeaseMessage& peer, Milliseconds now) {
  const std::string prefix = question_prefix();
  if (!peer.answers.starts_with(prefix)) return std::nullopt;
  const auto time = base::parse_integer<std::int64_t>(peer.answers.substr(prefix.size()));
  if (!time || Milliseconds(*time) > now) return std::nullopt;
  const Milliseconds asked_at(*time);
  peer_present_until_ =
      asked_at + std::max(model::question_interval(term_) * 5 / 2, kShortestPresence);
  if (peer.confirms) {
    extend(asked_at);
    confirmed_question_ = asked_at;
  }
  return asked_at;
}

Milliseconds Lease::address_end() const {
  if (!end_) return {};
  return *end_ + std::max(model::kLifetimeAllowance, std::chrono::seconds(1) - term_ / 2);
}

bool Lease::needs_witness(Milliseconds now) const {
  return confirmed_question_ <= now - 2 * model::question_interval(term_);
}

std::string Lease::question_prefix() const {
  return base::cat(run_id_, ".", terms_, "@");
}

PeerLease::PeerLease(Milliseconds now, std::optional<Milliseconds> end) : end_(end.value_or(now)) {
  if (!end) unknown_until_ = now + model::term_with_margin(model::kLongestTerm);
}

void PeerLease::assume_confirmed(Milliseconds now, Milliseconds term) {
  end_ = std::max(end_, now + model::term_with_margin(term));
}

void PeerLease::learn_term(Milliseconds now, Milliseconds term) {
  if (!unknown_until_) return;
  unknown_until_.reset();
  assume_confirmed(now, term);
}

}  // namespace systole::witness
