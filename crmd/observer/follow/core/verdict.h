#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "crmd/observer/follow/core/scope.h"
#include "crmd/observer/follow/core/version.h"

namespace systole::observer::follow {

/// What a node tells the others about itself, apart from its versions.
struct NodeFacts {
  std::string name{};
  bool is_on = false;  ///< the value of model::kFollowProperty, as this node has read it
  /// Why nothing follows from or to it, such as "is drained"; empty if there is no such reason.
  std::string pause{};
  bool is_failing = false;  ///< a service has failed there, and has not recovered
  bool serves = false;
  std::map<std::string, std::string> packages{};  ///< their versions
  std::string processor{};                        ///< as `uname -m` prints it

  bool operator==(const NodeFacts&) const = default;
};

/// Why two nodes differ in a key. A later reason weighs more.
enum class Reason : std::uint8_t {
  kEqual,
  kAlike,  ///< they differ only as they should, such as in the node's name
  // These are listed, but other findings say whether they matter.
  kData,
  kJob,
  kOfPackage,
  kNotApplicable,  ///< such as a membership in a group that the node lacks
  // These end by themselves.
  kPaused,
  kFailing,
  kOtherPackage,
  kFollows,
  // These need a person.
  kOff,
  kOwnBehaviour,
  kLarge,
  kNamesNode,
  kRestless,
  kSuspect,
  kUntested,
  kOwnKey,
  kDeletedOnStandby,
  kOlder,
  kPackageFileDeleted,
  kNeverAgreed,
  kConflict,
  kBlocked,  ///< the copy has failed
};

struct Verdict {
  Reason reason = Reason::kEqual;
  /// The node that has the change. If both or neither have one, it is the one that has the key.
  std::string source{};
  std::string target{};
  bool advises_source = true;  ///< the safer repair keeps the version of `source`
  std::string detail{};        ///< a package, a pause, an error, or "only" if `target` lacks it
  bool names_node = false;     ///< why the rivals were not made alike

  const std::string& advised() const { return advises_source ? source : target; }
  bool operator==(const Verdict&) const = default;
};

struct Side {
  const NodeFacts& node;
  const Version& version;
};

/// The order of the sides does not matter, so both nodes come to the same verdict.
Verdict judge(Side one, Side other, bool is_behaviour, UnixTime now);

/// How far a node may be made like the one that has run a new service.
enum class Alignment : std::uint8_t {
  kFill,     ///< it gets what it lacks, or has only as a package has made it
  kReplace,  ///< it is new, so it also gets the accounts, and loses what packages have made
};

/// Whether `model` replaces a version on which the nodes have never agreed.
bool aligns(Side model, Side other, const Verdict& verdict, Alignment alignment);

}  // namespace systole::observer::follow
