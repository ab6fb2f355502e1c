#include "crmd/core/replication/ancestry.h"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "crmd/core/replication/bootstrap.h"
#include "crmd/core/replication/disk.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/cib/digest.h"

namespace systole::crmd {
namespace {

/// 64 bits keep the stamp file small and make an accidental collision negligible.
std::string branch_id(std::string_view unique_text) {
  constexpr std::size_t kHexDigits = 16;
  return base::md5_hex(unique_text).substr(0, kHexDigits);
}

std::uint64_t request_id(std::string_view unique_text) {
  return std::stoull(branch_id(unique_text), nullptr, 16);
}

/// Only the clocks can rank what a minority does with quorum: a later majority need not meet it.
void break_chain_in_minority(const StorageContext& state) {
  if (state.replica.quorate && !is_majority_of_nodes(state.replica, state.agreement.view.size())) {
    state.replica.stamp.lineage.majority_generation = 0;
  }
}

void note_activity(Lineage& lineage, const Now& now) {
  lineage.active_at = std::max(lineage.active_at + Milliseconds(1), now.wall);
}

/// The stamp's flag is also set by a start state, which no user has requested.
bool was_ever_configured(const message::Summary& summary) {
  static const std::string kEmptyDigest = user_digest(cib::Document::empty());
  const Lineage& lineage = summary.stamp.lineage;
  return summary.stamp.configured && (!lineage.branches.empty() || lineage.origin != kEmptyDigest);
}

auto rank_after_divergence(const message::Summary& summary) {
  const Lineage& lineage = summary.stamp.lineage;
  return std::make_tuple(was_ever_configured(summary), summary.version.admin_epoch, summary.working,
                         lineage.majority_generation, lineage.active_at, lineage.quorate,
                         lineage.head);
}

}  // namespace

std::string user_digest(const cib::Document& document) {
  const xml::Element configuration = document.root().first_child("configuration");
  if (!configuration) return base::md5_hex({});
  const xml::Document copy = xml::Document::copy_of(configuration);
  remove_own_entries(copy.root());
  return cib::file_digest(copy.root());
}

Lineage untracked_lineage(const Stamp& stamp, const Version& version, std::string digest) {
  Lineage lineage;
  lineage.origin = std::move(digest);
  lineage.head = stored_part(version);
  if (stamp.from_outside) return lineage;
  lineage.quorate = !stamp.provisional;
  lineage.shared_with_release_one = !stamp.provisional;
  lineage.supersedes = lineage.head;
  if (stamp.provisional) {
    // It vouches only for what a quorate partition had.
    lineage.supersedes = stored_part(stamp.base);
    lineage.supersedes.epoch = cib::successor(lineage.supersedes.epoch);
  }
  return lineage;
}

void start_lineage(const StorageContext& state, bool edited_offline) {
  Lineage& lineage = state.replica.stamp.lineage;
  if (!edited_offline && !lineage.origin.empty()) return;
  const Version version = stored_part(state.replica.document.version());
  const std::string digest = user_digest(state.replica.document);
  // A file that does not have a higher version is a restored backup, not a descendant.
  if (lineage.origin.empty() || version <= lineage.head) {
    lineage = untracked_lineage(state.replica.stamp, version, digest);
    return;
  }
  // The same edit on several stopped nodes gives the same branch.
  const std::string edit = base::cat(digest, " ", to_string(version));
  record_change(lineage, branch_id(edit), {NodeNumber(0), request_id(edit)});
  lineage.head = version;
  lineage.quorate = false;
  lineage.shared_with_release_one = false;
}

void note_user_change(const StorageContext& state, NodeNumber sender,
                      const message::CibChange& change, bool working) {
  Lineage& lineage = state.replica.stamp.lineage;
  const message::RoundId& round = state.agreement.round;
  record_change(lineage,
                branch_id(base::cat(round.leader.value(), " ", round.process, " ", round.count)),
                {sender, request_id(base::cat(change.token, " ", change.now.steady.count(), " ",
                                              change.now.wall.count()))});
  lineage.head = stored_part(state.replica.document.version());
  lineage.quorate = state.replica.quorate;
  lineage.shared_with_release_one = false;
  if (working) note_activity(lineage, change.now);
  break_chain_in_minority(state);
}

void note_fencing(const StorageContext& state, const Now& now) {
  if (state.replica.quorate) note_activity(state.replica.stamp.lineage, now);
  break_chain_in_minority(state);
}

bool is_majority_of_nodes(const Replica& replica, std::size_t nodes) {
  constexpr std::size_t kFewestNodes = 3;
  return replica.nodelist.size() >= kFewestNodes && 2 * nodes > replica.nodelist.size();
}

bool have_majority_generations(const std::map<NodeNumber, message::Summary>& summaries) {
  return std::ranges::all_of(summaries, [](const auto& entry) {
    return entry.second.stamp.lineage.majority_generation != 0;
  });
}

bool provably_descends_from(const message::Summary& a, const message::Summary& b) {
  // A node on which nothing was ever configured has nothing to lose.
  if (was_ever_configured(a) != was_ever_configured(b)) return was_ever_configured(a);
  return contains(a.stamp.lineage, b.stamp.lineage, b.user_digest);
}

bool descends_from(const message::Summary& a, const message::Summary& b) {
  if (provably_descends_from(a, b)) return true;
  return !provably_descends_from(b, a) && presumably_contains(a.stamp.lineage, b.stamp.lineage);
}

NodeNumber choose_configuration(const std::map<NodeNumber, message::Summary>& summaries,
                                NodeNumber preferred) {
  const auto is_ancestor = [&](const message::Summary& candidate) {
    return std::any_of(summaries.begin(), summaries.end(), [&](const auto& other) {
      return descends_from(other.second, candidate) && !descends_from(candidate, other.second);
    });
  };
  const bool by_generation = have_majority_generations(summaries);
  // A descendant inherits the standing of its ancestors. Otherwise a stopped node that is one
  // change ahead of the working partition would make that partition lose against a third side.
  const auto rank = [&](NodeNumber node) {
    const message::Summary& own = summaries.at(node);
    message::Summary best;
    best.version = own.version;
    best.stamp = own.stamp;
    if (!by_generation) best.stamp.lineage.majority_generation = 0;
    for (const auto& [number, other] : summaries) {
      if (number != node && !(was_ever_configured(other) && descends_from(own, other))) continue;
      best.working = best.working || other.working;
      best.stamp.lineage.active_at =
          std::max(best.stamp.lineage.active_at, other.stamp.lineage.active_at);
    }
    return std::make_tuple(!is_ancestor(own), rank_after_divergence(best));
  };
  NodeNumber chosen = preferred;
  auto highest = rank(chosen);
  for (const auto& [node, summary] : summaries) {
    const auto candidate = rank(node);
    if (candidate <= highest) continue;
    chosen = node;
    highest = candidate;
  }
  return chosen;
}

bool may_have_own_changes(const message::Summary& loser, const message::Summary& winner) {
  if (provably_descends_from(winner, loser)) return false;
  // A higher generation shows that the loser had quorum without the winner.
  return !presumably_contains(winner.stamp.lineage, loser.stamp.lineage) ||
         loser.stamp.generation > winner.stamp.generation;
}

}  // namespace systole::crmd
