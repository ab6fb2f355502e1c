#include "fencing/witness/core/lease.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/model/witness_times.h"

namespace systole::witness {
namespace {

constexpr Milliseconds kQuestionInterval{1000};
constexpr Milliseconds kUrgentQuestionInterval{250};
/// The peer is present if it has answered a question that is younger than this.
constexpr Milliseconds kPresenceLasts{2500};

}  // namespace

void Lease::extend(Milliseconds asked_at) {
  end_ = std::max(end_.value_or(Milliseconds()), asked_at + model::kWitnessLease);
}

void Lease::ask(Milliseconds now) {
  if (now < next_question_) return;
  message_.question = base::cat(run_id_, "@", now.count());
  next_question_ = now + (is_valid(now) ? kQuestionInterval : kUrgentQuestionInterval);
}

std::optional<Milliseconds> Lease::hear(const LeaseMessage& peer, bool confirms, Milliseconds now) {
  if (message_.answers != peer.question) {
    message_.answers = peer.question;
    message_.confirms = confirms;
    if (confirms) peer_unconfirmed_since_ = now;
  }
  const std::string prefix = run_id_ + "@";
  if (!peer.answers.starts_with(prefix)) return std::nullopt;
  const auto time = base::parse_integer<std::int64_t>(peer.answers.substr(prefix.size()));
  if (!time || Milliseconds(*time) > now) return std::nullopt;
  const Milliseconds asked_at(*time);
  peer_present_until_ = asked_at + kPresenceLasts;
  if (peer.confirms) {
    extend(asked_at);
    confirmed_question_ = asked_at;
  }
  return asked_at;
}

bool Lease::has_peer_expired(Milliseconds now) const {
  return now >= peer_unconfirmed_since_ + model::kWitnessLease + model::kWitnessMargin;
}

}  // namespace systole::witness
