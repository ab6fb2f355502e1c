#include "crmd/admin/cli/emergency/evidence.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::crmd::emergency_command {
namespace {

using base::cat;
using Data = mirrors::LoneCopy::Data;

constexpr std::string_view kReboot = "; reboot this node, and repeat the command";

void judge_other_node(const NodeFacts& other, Judgement& judgement) {
  const bool is_primary =
      std::ranges::any_of(other.copies, [](const auto& each) { return each.second.is_primary; });
  if (other.state == NodeFacts::State::kRunsCluster) {
    judgement.obstacles.push_back(
        cat("the cluster runs on ", other.name, "; run systole status there"));
  } else if (other.state == NodeFacts::State::kInEmergency) {
    judgement.obstacles.push_back(cat(other.name, " already runs services without the cluster"));
  } else if (is_primary) {
    judgement.obstacles.push_back(cat(other.name, " still uses its copy of a mirror"));
  } else if (other.state == NodeFacts::State::kOn) {
    judgement.objections.push_back(
        cat(other.name, " is not off, and could start the services a second time"));
  }
}

/// Whether the metadata of another copy show that it has served after this one.
bool has_served_later(Data other, Data own) {
  return other == Data::kComplete || (other == Data::kWasPrimary && own == Data::kWasStandby);
}

void judge_copy(const std::string& mirror, const CopyFacts& copy, const Evidence& evidence,
                Judgement& judgement) {
  const std::string subject = cat("the copy of the mirror ", mirror, " on ", evidence.own.name);
  if (copy.data == Data::kHalfCopied) {
    judgement.obstacles.push_back(cat(subject, " is half copied; use the other node, or a backup"));
    return;
  }
  if (copy.data == Data::kUnreadable) {
    judgement.obstacles.push_back(
        cat(subject, " cannot be read; check its disk, or use the other node"));
    return;
  }
  // Such a primary holds its writes until the cluster answers, and cannot be stopped before that.
  if (copy.is_primary && copy.data != Data::kComplete)
    judgement.obstacles.push_back(cat("the cluster has left ", subject, " in use", kReboot));
  const Data data = evidence.witness
                        ? mirrors::judge_with_witness(copy.data, mirror, *evidence.witness)
                        : copy.data;
  if (data == Data::kOutdated)
    judgement.objections.push_back(
        cat(subject, " is outdated, so the newest writes would be lost"));
  std::string peer = evidence.others.size() == 1 ? evidence.others.front().name : "the other node";
  bool is_behind = data == Data::kOutdated;
  for (const NodeFacts& other : evidence.others) {
    const auto found = other.copies.find(mirror);
    if (found == other.copies.end() || !has_served_later(found->second.data, copy.data)) continue;
    judgement.objections.push_back(cat(other.name, " has the newer copy of the mirror ", mirror));
    is_behind = true;
  }
  judgement.risks.push_back(mirrors::risk_sentence(
      {mirror, evidence.own.name, std::move(peer), is_behind ? Data::kOutdated : data}, true));
}

void judge_witness(const model::WitnessReport& report, Judgement& judgement) {
  if (report.is_barred) {
    judgement.objections.emplace_back(
        "the other node was allowed to go on alone, and may still serve or have newer data");
  }
  if (report.trouble.empty()) return;
  judgement.risks.push_back(cat("The witness cannot say whether the other node has gone on alone (",
                                model::witness_obstacle({.trouble = report.trouble}),
                                "). It will not know of the new writes either, so that node could "
                                "serve old data if it boots alone."));
}

}  // namespace

Judgement judge(const Evidence& evidence) {
  Judgement judgement;
  if (evidence.own.state == NodeFacts::State::kRunsCluster) {
    judgement.obstacles.emplace_back(
        "the cluster runs on this node; see systole status. If it hangs, first run: systemctl stop "
        "pacemaker");
    return judgement;
  }
  if (evidence.has_leased_services) {
    judgement.obstacles.push_back(
        cat("the cluster has left services here that depend on the witness", kReboot));
  }
  for (const NodeFacts& other : evidence.others) judge_other_node(other, judgement);
  for (const std::string& address : evidence.answering_addresses)
    judgement.objections.push_back(cat("another machine answers at ", address));
  for (const auto& [mirror, copy] : evidence.own.copies)
    judge_copy(mirror, copy, evidence, judgement);
  if (evidence.witness) judge_witness(*evidence.witness, judgement);
  return judgement;
}

}  // namespace systole::crmd::emergency_command
