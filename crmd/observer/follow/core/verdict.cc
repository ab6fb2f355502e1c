#include "crmd/observer/follow/core/verdict.h"

#include <optional>
#include <tuple>

#include "lib/base/strings.h"

namespace systole::observer::follow {
namespace {

using enum Version::Flag;

/// The ledger forgets a deletion after twice this time.
constexpr UnixTime kLongestAbsence = UnixTime{90} * 24 * 3600;
constexpr int kMostUnrest = 3;

bool descends(const Version& one, const Version& other, UnixTime now) {
  if (other.id != 0) return one.replaces(other);
  return one.id != 0 && !one.has(kFound) && now - one.made < kLongestAbsence;
}

bool is_newer(const Version& one, const Version& other, UnixTime now) {
  if (descends(other, one, now)) return false;
  // A package that is installed after the other node's edit brings no change of its own.
  return descends(one, other, now) ||
         (other.has(kDefault) && !other.has(kOlder) && other.state.exists() && one.state.exists() &&
          !one.has(kDefault) && !one.has(kFound));
}

/// The package of either version that the nodes do not have in the same version; or an empty text.
std::string differing_package(Side one, Side other) {
  for (const std::string* name : {&one.version.package, &other.version.package}) {
    const auto version_on = [&](const NodeFacts& node) {
      const auto found = node.packages.find(*name);
      return found == node.packages.end() ? std::string_view() : found->second;
    };
    if (version_on(one.node) != version_on(other.node)) return *name;
  }
  return "";
}

bool is_by_person(const Version& version) {
  return version.id != 0 && !version.has(kDefault) && !version.has(kFound);
}

/// A file that lists both nodes, or that has named the source all along, is right on both.
bool names_own_node(Side source, Side target) {
  const Version& change = source.version;
  if (change.names(target.node.name) || !change.state.exists()) return false;
  return target.version.names(target.node.name) ||
         (change.names(source.node.name) && !target.version.names(source.node.name));
}

bool are_alike(const Version& one, const Version& other) {
  return !one.neutral.empty() && one.neutral == other.neutral &&
         one.state.owner == other.state.owner && one.state.mode == other.state.mode;
}

/// An agent or a tunnel is set up on one node after the other, with another key on each.
bool replaces_own_key(Side source, Side target) {
  const auto is_private = [](const State& state) {
    return state.kind == State::Kind::kFile && (state.mode & 0477U) == 0400;
  };
  return is_private(source.version.state) && is_private(target.version.state) &&
         source.version.state.digest != target.version.state.digest && target.node.serves &&
         target.version.author == target.node.name;
}

Reason judge_change(Side source, Side target, bool is_behaviour) {
  const Version& change = source.version;
  if (!change.state.exists() && change.has(kOwned)) return Reason::kPackageFileDeleted;
  if (change.has(kOlder)) return Reason::kOlder;
  if (change.has(kSuspect)) return Reason::kSuspect;
  if (change.has(kLost)) return Reason::kDeletedOnStandby;
  if (replaces_own_key(source, target)) return Reason::kOwnKey;
  if (change.unrest > kMostUnrest) return Reason::kRestless;
  if (names_own_node(source, target)) return Reason::kNamesNode;
  if (change.size > kLargestFollowing) return Reason::kLarge;
  if (is_behaviour) return Reason::kOwnBehaviour;
  if (change.has(kUntested)) return Reason::kUntested;
  if (!source.node.is_on || !target.node.is_on) return Reason::kOff;
  if (source.node.is_failing) return Reason::kFailing;
  if (!source.node.pause.empty() || !target.node.pause.empty()) return Reason::kPaused;
  return Reason::kFollows;
}

/// The state of such a node is the one that is known to work.
bool serves_alone(Side one, Side other) {
  return one.node.serves && !other.node.serves;
}

/// Neither version is newer. `first` has the key.
Verdict judge_rivals(Side first, Side second) {
  if (first.version.has(kOlder) != second.version.has(kOlder)) {
    const Side older = first.version.has(kOlder) ? first : second;
    const Side other = first.version.has(kOlder) ? second : first;
    return {Reason::kOlder, older.node.name, other.node.name, serves_alone(older, other)};
  }
  const auto has_past = [](const Version& each) { return each.id != 0 && !each.has(kFound); };
  const bool is_conflict = has_past(first.version) && has_past(second.version);
  const bool is_only = !second.version.state.exists();
  // A deletion is the harder mistake to notice, so the advice after a conflict keeps the file.
  const bool advises_second = serves_alone(second, first) && !(is_conflict && is_only);
  return {is_conflict ? Reason::kConflict : Reason::kNeverAgreed,
          first.node.name,
          second.node.name,
          !advises_second,
          is_only ? "only" : "",
          names_own_node(first, second)};
}

Verdict judge_in_order(Side source, Side target, bool is_change, bool is_behaviour) {
  const Version& one = source.version;
  const Version& other = target.version;
  Verdict verdict{Reason::kEqual, source.node.name, target.node.name};
  const auto with = [&](Reason reason, std::string detail = "") {
    verdict.reason = reason;
    verdict.detail = std::move(detail);
    return verdict;
  };
  if (is_change && one.has(kForced)) return with(Reason::kFollows);
  if (one.has(kData) || other.has(kData)) return with(Reason::kData);
  if ((one.has(kMachineCode) || other.has(kMachineCode)) &&
      source.node.processor != target.node.processor)
    return with(Reason::kNotApplicable, "the nodes have different processors");
  if (are_alike(one, other) && (!is_change || names_own_node(source, target)))
    return with(Reason::kAlike);
  if (one.has(kJob) || (!is_change && other.has(kJob))) return with(Reason::kJob);
  if (std::string package = differing_package(source, target); !package.empty()) {
    const bool matters = is_by_person(one) || (!is_change && is_by_person(other));
    return with(matters ? Reason::kOtherPackage : Reason::kOfPackage, std::move(package));
  }
  // A package generates keys and passwords on each node.
  if (!is_change && one.has(kDefault) && other.has(kDefault)) return with(Reason::kOfPackage);
  if (!is_change) return judge_rivals(source, target);
  const Reason reason = judge_change(source, target, is_behaviour);
  verdict.advises_source = (reason < Reason::kSuspect && !one.has(kUntested)) ||
                           (reason == Reason::kOlder && serves_alone(source, target));
  const NodeFacts& paused = source.node.pause.empty() ? target.node : source.node;
  return with(reason, reason == Reason::kPaused ? base::cat(paused.name, " ", paused.pause) : "");
}

}  // namespace

Verdict judge(Side one, Side other, bool is_behaviour, UnixTime now) {
  if (one.version.state == other.version.state) return {};
  const bool one_is_newer = is_newer(one.version, other.version, now);
  const bool other_is_newer = is_newer(other.version, one.version, now);
  const auto rank = [](Side side, bool is_newest) {
    return std::tuple(!is_newest, !side.version.state.exists(), std::string_view(side.node.name));
  };
  const bool is_change = one_is_newer != other_is_newer;
  return rank(one, one_is_newer) < rank(other, other_is_newer)
             ? judge_in_order(one, other, is_change, is_behaviour)
             : judge_in_order(other, one, is_change, is_behaviour);
}

bool aligns(Side model, Side other, const Verdict& verdict, Alignment alignment) {
  const Version& wanted = model.version;
  const Version& present = other.version;
  const bool are_generated = verdict.reason == Reason::kOfPackage && verdict.detail.empty();
  if ((verdict.reason != Reason::kNeverAgreed && !are_generated) || names_own_node(model, other) ||
      wanted.size > kLargestFollowing)
    return false;
  if (alignment == Alignment::kFill)
    return wanted.state.exists() && !are_generated && (present.id == 0 || present.has(kDefault));
  // A file that a person has made there may be another application's, or the node's own key.
  const bool is_file =
      present.state.kind == State::Kind::kFile || present.state.kind == State::Kind::kLink;
  return !present.state.exists() || present.has(kDefault) ||
         (!is_file && wanted.state.kind == present.state.kind);
}

}  // namespace systole::observer::follow
