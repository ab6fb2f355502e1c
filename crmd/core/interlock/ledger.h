#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "crmd/core/interlock/rules.h"
#include "crmd/core/wire/operation.h"

/// The ledger says where each service may be running. It is kept outside the CIB, and this folder
/// sees neither the status nor the planner. doc/internals/interlock.md has the numbered rules.
namespace systole::crmd::interlock {

enum class Level : std::uint8_t { kNone, kActive, kPromoted };

/// What an agent needs in order to find a service.
struct Service {
  Agent agent;
  std::vector<std::pair<std::string, std::string>> parameters;
};

/// An operation that may still start or promote the service.
struct Pin {
  std::string sender;    ///< the cluster node that gives it to the executor
  Milliseconds delay{};  ///< during which a later operation can overtake it
};

/// If so many stops or probes have not released a claim, only a refusal causes another probe.
inline constexpr std::uint32_t kMostVoidProofs = 3;

/// What is known of one resource on one machine.
struct Claim {
  Level level = Level::kNone;
  /// Up to this level, the node may restart the service in a group that is not whole (rule 15).
  Level right = Level::kNone;
  Service service;
  bool unsure = false;   ///< the agent has failed with these parameters, so any others count too
  bool assumed = false;  ///< nobody has looked since the row was lost (rule 16)
  bool has_run = false;  ///< a start has succeeded, or a monitor has found the service
  std::map<std::string, Pin> pins;  ///< by transition key
  /// The transition keys of the operations whose results may lower the claim (rule 5).
  std::set<std::string> proofs;
  std::uint32_t void_proofs = 0;  ///< results that said "stopped" and did not count

  // Migration (rule 6).
  bool departing = false;
  std::string source;
  bool arrived = false;

  // Renaming (rule 9).
  bool deleted = false;            ///< its id is not configured
  std::set<std::string> distinct;  ///< the ids that are known not to be its new name

  // Adoption (rules 17 to 19).
  std::vector<Service> others;  ///< further definitions that have yet to be ruled out
  bool awaits_probe = false;    ///< none has been ordered since the end of a maintenance
  bool only_probed = false;     ///< nothing but a failed probe speaks for the service

  /// Whether `service` is the definition with which the service must be looked for.
  bool is_definite() const { return level != Level::kNone && !unsure && !assumed; }
  bool is_pinned() const { return !pins.empty() || (!source.empty() && !arrived); }
};

/// The claims of one machine. A cluster node without a row is unknown.
struct Row {
  enum class State : std::uint8_t {
    kPresent,
    kSilent,  ///< its controller has died, and it is still in the ring
    kDown,    ///< it was fenced, or has said goodbye
    kRemote,
  };
  State state = State::kPresent;
  std::map<std::string, Claim> claims;  ///< by the executor's name of the resource
  bool has_copy = false;
  bool lags = false;  ///< a round began before it had saved an order, which may have ended a right
  bool tentative = false;  ///< no copy has the fencing or the goodbye yet (rule 11)
  bool confirmed = false;  ///< that fencing is a person's word

  // Of a remote node or guest.
  std::string connected_by;  ///< the cluster node that last had a result from it
  std::string machine;       ///< as in RemoteRule
  std::uint64_t grants = 0;

  bool belongs_in_copy() const { return state == State::kDown || state == State::kRemote; }
};

using Rows = std::map<std::string, Row>;  ///< by the name of the machine

/// The rows that no controller speaks for, as the last whole group knew them (rule 12).
struct Copy {
  std::uint64_t serial = 0;  ///< higher is newer
  Rows rows;
};

struct Place {
  std::string machine;
  std::string resource;

  auto operator<=>(const Place&) const = default;
};

/// A granted operation that runs only when all members have saved its claim (rule 7).
struct Unsaved {
  Place place;
  Level right = Level::kNone;     ///< that the claim gets then
  std::set<std::string> missing;  ///< members
};

/// What differs between the members of a group.
struct OwnPart {
  std::string name;
  bool row_is_lost = false;
  std::optional<Copy> copy;
  bool saw_join = true;  ///< since the last round
  // What the file lacks.
  std::set<Place> changed;
  bool changed_rows = false;
  std::size_t appended = 0;
};

/// Once the ledger is active, everything but `own` is the same on all members.
struct Ledger {
  bool active = false;  ///< false until the first round; the node has only its own row then
  Rules rules;
  Rows rows;
  std::set<std::string> nodes;  ///< the cluster nodes that may run services
  bool quorate = false;
  bool whole = false;  ///< it has quorum, and each of `nodes` has a row
  std::string era;     ///< changes with each event that voids the fencings in flight (rule 11)
  std::uint64_t serial = 0;
  std::map<std::string, Unsaved> unsaved;  ///< by transition key
  bool eased = false;  ///< a refused operation may pass now; the reader resets it
  OwnPart own;
};

Service service_of(const Operation& operation);
bool is_same_service(const Service& a, const Service& b);
/// Whether the ledger keeps claims for the resource of this operation.
bool is_gated(const Rules& rules, const Operation& operation);
/// The level that the operation needs; kNone if it starts nothing.
Level level_of(const Operation& operation);
std::string migration_target(const Operation& operation);

/// Null if there is none.
const Claim* find_claim(const Ledger& ledger, const Place& place);
bool is_reachable(const Ledger& ledger, const std::string& machine);
std::vector<std::string> unknown_nodes(const Ledger& ledger);

/// Must follow each change of a claim. It erases one that says nothing any more, and keeps the copy
/// and the file up to date.
void commit_claim(Ledger& ledger, const Place& place);
/// Must follow each change of the rows, of the nodes or of the quorum.
void commit_rows(Ledger& ledger);

void check_invariants(const Ledger& ledger);

}  // namespace systole::crmd::interlock
