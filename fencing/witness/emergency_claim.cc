#include "fencing/witness/emergency_claim.h"

#include "lib/base/strings.h"

namespace systole::witness {
namespace {

constexpr int kClaimAttempts = 5;

std::string trouble_for_claim(const RecordResult& read, const Promises& promises) {
  if (!read.trouble.empty()) return read.trouble;
  if (read.record.is_void || read.revision < promises.revision.value_or(0))
    return std::string(model::witness_trouble::kRolledBack);
  return read.record.successor.empty() ? "" : std::string(model::witness_trouble::kMissing);
}

}  // namespace

model::WitnessReport judge_claim(const RecordResult& read, const EmergencyClaim& claim) {
  const auto belongs_to_peer = [&](std::string_view right) {
    return read.record.names_other(right, claim.node) ||
           !value_for(claim.promises.promised, right).empty();
  };
  std::vector<std::string> unlisted = claim.mirrors;
  std::erase_if(unlisted, [&](const auto& each) { return !belongs_to_peer(copy_right(each)); });
  return {.id = claim.promises.id,
          .trouble = trouble_for_claim(read, claim.promises),
          .holder = std::string(read.record.owner_of(kSoleRight)),
          .is_barred = belongs_to_peer(kSoleRight),
          .unlisted = base::join(unlisted, ",")};
}

base::Result<void> record_claim(const CallRecord& call, const EmergencyClaim& claim,
                                PeerRights peer) {
  RecordResult present = call({});
  for (int attempt = 0; attempt < kClaimAttempts; ++attempt) {
    const model::WitnessReport report = judge_claim(present, claim);
    if (!report.trouble.empty())
      return {base::Errc::kIo, model::witness_obstacle({.trouble = report.trouble})};
    if (peer == PeerRights::kRespected && (report.is_barred || !report.unlisted.empty()))
      return {base::Errc::kUnsafe, "the other node has been allowed to go on alone"};
    Record next = present.record;
    next.owners[std::string(kSoleRight)] = claim.node;
    for (const std::string& mirror : claim.mirrors) next.owners[copy_right(mirror)] = claim.node;
    // Only a write proves that no older write, which gives a right back, can still take effect.
    present = call({RecordCall::Kind::kWrite, next, present.revision});
    if (present.was_written) return {};
  }
  return {base::Errc::kBusy, "another node keeps changing the witness's record"};
}

}  // namespace systole::witness
