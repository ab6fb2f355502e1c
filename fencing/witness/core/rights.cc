#include "fencing/witness/core/rights.h"

#include <algorithm>

#include "lib/base/check.h"

namespace systole::witness {
namespace {

bool is_owned(Tenure tenure) {
  return tenure >= Tenure::kPromised;
}

}  // namespace

Tenure Rights::tenure_of(std::string_view right) const {
  const auto found = tenures_.of.find(right);
  return found == tenures_.of.end() ? Tenure::kUnsettled : found->second;
}

bool Rights::owns(std::string_view right) const {
  return is_owned(tenure_of(right));
}

bool Rights::is_idle(std::string_view right) const {
  return tenure_of(right) == Tenure::kIdle;
}

bool Rights::is_bound(std::string_view right) const {
  return !value_for(promised_, right).empty();
}

void Rights::become(const std::string& right, Tenure tenure) {
  if (tenure != Tenure::kPromised) tenures_.requests.erase(right);
  if (tenure == Tenure::kUnsettled) {
    tenures_.of.erase(right);
  } else {
    tenures_.of[right] = tenure;
  }
}

void Rights::follow(const RightSet& wanted, const RightSet& settled) {
  for (const auto& [right, tenure] : std::map(tenures_.of)) {
    if (tenure == Tenure::kAsking && !wanted.contains(right)) become(right, Tenure::kUnsettled);
  }
  for (const std::string& right : wanted) {
    if (tenure_of(right) < Tenure::kAsking) become(right, Tenure::kAsking);
  }
  for (const std::string& right : settled) {
    if (!wanted.contains(right)) become(right, Tenure::kIdle);
  }
  check_invariants();
}

void Rights::request(const std::string& right, const std::string& token) {
  if (tenure_of(right) == Tenure::kAsking && !is_bound(right))
    tenures_.requests.emplace(right, token);
}

void Rights::force(const std::string& right, std::int64_t revision) {
  if (owns(right)) return;
  promised_.erase(right);
  if (is_bound(right)) promised_.erase(std::string(kAllRights));
  // An earlier decision must not profit from the revision of this one.
  const bool is_first = std::ranges::none_of(
      tenures_.of, [](const auto& each) { return each.second == Tenure::kForced; });
  if (is_first) tenures_.forced_at = revision;
  become(right, Tenure::kForced);
}

bool Rights::hear(const RightsMessage& peer) {
  std::erase_if(promised_, [&](const auto& promise) { return peer.idle.contains(promise.first); });
  for (const auto& [right, token] : tenures_.requests) {
    const auto granted = peer.grants.find(right);
    if (granted != peer.grants.end() && granted->second == token)
      tenures_.of[right] = Tenure::kPromised;
  }
  const RightMap before = promised_;
  for (const auto& [right, token] : peer.requests) {
    if (is_idle(right)) promised_[right] = token;
  }
  check_invariants();
  return promised_ != before;
}

void Rights::read(const RecordResult& result, const std::string& node) {
  const Record& record = result.record;
  // This node has examined the record that its own write has replaced.
  if (result.was_written && tenures_.forced_at) tenures_.forced_at = result.revision;
  for (const auto& [right, tenure] : std::map(tenures_.of)) {
    const bool names_peer = record.names_other(right, node);
    const bool names_node = record.owner_of(right) == node;
    if (tenure == Tenure::kRecorded) {
      // A person has forced the right for the peer, or the witness has been replaced.
      if (!names_node) become(right, Tenure::kUnsettled);
    } else if (tenure == Tenure::kForced && names_peer && result.revision > tenures_.forced_at) {
      become(right, Tenure::kUnsettled);
    } else if (tenure >= Tenure::kAsking && result.was_written && names_node && !is_bound(right)) {
      // A read is not enough, because an old write that gives the right back may still arrive.
      become(right, Tenure::kRecorded);
    }
  }
  check_invariants();
}

std::optional<Record> Rights::next_record(const Record& record, const std::string& node,
                                          const RightSet& due) const {
  Record next = record;
  bool needs_acknowledgement = false;
  for (const auto& [right, tenure] : tenures_.of) {
    const bool takes = tenure == Tenure::kAsking && due.contains(right) && !is_bound(right) &&
                       !record.names_other(right, node);
    // In the last two cases the peer cannot use the right, so its name may be replaced.
    if (takes || tenure == Tenure::kPromised || tenure == Tenure::kForced) {
      next.owners[right] = node;
      needs_acknowledgement = true;
    } else if (is_idle(right)) {
      next.give_back(right, node);
    }
  }
  return needs_acknowledgement || next != record ? std::optional(next) : std::nullopt;
}

RightsMessage Rights::message(const RightMap& saved) const {
  RightsMessage message{.requests = tenures_.requests};
  std::ranges::set_intersection(saved, promised_,
                                std::inserter(message.grants, message.grants.end()));
  for (const auto& [right, tenure] : tenures_.of) {
    if (is_idle(right)) message.idle.insert(right);
    if (is_owned(tenure)) message.owned.insert(right);
  }
  return message;
}

void Rights::check_invariants() const {
  for (const auto& request : tenures_.requests) {
    const Tenure tenure = tenure_of(request.first);
    CHECK(tenure == Tenure::kAsking || tenure == Tenure::kPromised);
  }
  for (const auto& [right, tenure] : tenures_.of) {
    CHECK(tenure != Tenure::kUnsettled);
    CHECK(tenure != Tenure::kForced || tenures_.forced_at.has_value());
  }
}

}  // namespace systole::witness
