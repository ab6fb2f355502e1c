#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "crmd/core/wire/operation.h"
#include "crmd/core/wire/types.h"

namespace systole::crmd {

enum class Urgency : std::uint8_t {
  kSoft,  ///< changes that may come without end are collected
  kHard,
  kAfterwards,  ///< the plan in use is right, and leaves something to do once it is carried out
  kInAWhile,    ///< nothing is known to have changed since the last plan
};

/// What a change of the replica means for the plan in use.
enum class Cause : std::uint8_t {
  kOutside,    ///< the plan may be wrong now
  kAttribute,  ///< the same, but such changes may come without end
  kExpected,   ///< the plan foresaw it
};

namespace report {

/// Something has changed that a plan may depend on.
struct PlanNeeded {
  Urgency urgency = Urgency::kHard;
};

/// The part of the CIB that is kept on disk has changed.
struct ConfigurationChanged {
  Version before;
};

/// The CIB shows the current state of the members.
struct MembersShown {
  Cause cause = Cause::kOutside;
};

/// A node has become a member, and the configuration may lack its entry.
struct NodeArrived {
  NodeNumber node;
};

/// No result will come for the operations that were in flight on this node.
struct NodeGone {
  NodeNumber node;
};

struct OperationStarted {
  Operation operation;
};

struct OperationEnded {
  std::string transition_key;
  bool as_expected = false;
  bool was_in_flight = false;  ///< false for the later results of a recurring operation
};

/// The operation was not given to an executor.
struct OperationRefused {
  std::string transition_key;
};

/// The operation does not pass the interlock's gate. It is refused, unless interlock=warn is set.
struct InterlockObjects {
  Operation operation;
  // The first obstacle; see interlock::Verdict.
  std::string machine;
  std::string resource;
};

/// The operation's node is no member, or there was no connection to its remote node.
struct OperationUnreachable {
  std::string transition_key;
};

}  // namespace report

/// What a part of the core has to tell the other parts. A part never calls one above it: the
/// controller takes these from the step and passes them on, in order.
using Report = std::variant<report::PlanNeeded, report::ConfigurationChanged, report::MembersShown,
                            report::NodeArrived, report::NodeGone, report::OperationStarted,
                            report::OperationEnded, report::OperationRefused,
                            report::OperationUnreachable, report::InterlockObjects>;

}  // namespace systole::crmd
