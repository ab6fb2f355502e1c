#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "crmd/admin/cli/check/booth.h"
#include "crmd/admin/cli/check/standby.h"
#include "crmd/facts/fence_routes.h"
#include "crmd/facts/near_misses.h"
#include "crmd/facts/source.h"
#include "lib/cib/witness_scope.h"
#include "lib/corosync_conf/settings.h"
#include "lib/history/event.h"
#include "lib/ocf/agent.h"
#include "lib/ocf/metadata.h"
#include "lib/xml/element.h"
#include "policy/placement/placement.h"

namespace systole::crmd::check_command {

using base::Milliseconds;

/// How long one operation of a resource took when it succeeded.
struct Durations {
  Milliseconds longest{};
  Milliseconds latest{};
};

/// What the history says about near misses.
struct Silences {
  bool are_recorded = false;  ///< the history could be read
  std::optional<facts::SurvivedSilence> longest{};
};

/// A node that Corosync had lost, and that was back a few seconds later without being fenced.
struct ForgivenLoss {
  std::string node;
  history::Time time;      ///< at which the silence began
  Milliseconds silence{};  ///< at most, because it includes the time to join again
};

/// How a mirror's link differs from the one that `systole mirror link` would give it.
struct MirrorLink {
  std::string mirror;
  int port = 0;
  std::string better_link;  ///< its addresses; empty if there is none
  bool lacks_encryption = false;
};

/// The resource, the operation and its interval in milliseconds.
using OperationKey = std::tuple<std::string, std::string, std::int64_t>;

/// Everything that the rules know. It refers to a snapshot, which must outlive it. A rule says
/// nothing about a part that is absent here.
struct Facts {
  // From the CIB.
  policy::Status status;
  policy::Placement placement;
  /// Each configured primitive once; the first instance stands for a clone.
  std::vector<policy::RscId> primitives;
  policy::AttributeTable properties;
  /// The ids of name-value pairs, by the id of their set and their name.
  std::map<std::pair<std::string, std::string>, std::string> pair_ids;
  std::vector<cib::UncoveredResource> uncovered;  ///< by a witness, if there were one
  std::string promoted_role = "Promoted";         ///< as the CIB's schema spells it
  bool whole_cib = true;  ///< access control hides no part of the configuration

  // From the CIB and the history.
  std::map<OperationKey, Durations> durations;
  /// From the loss of a node until it was fenced, the last time that this happened, by node name.
  std::map<std::string, Milliseconds> fencing_times;
  Silences silences;
  std::optional<ForgivenLoss> longest_forgiven_loss;

  // From the machine, or from files on the command line.
  std::optional<corosync_conf::Settings> corosync;
  std::optional<facts::SbdSettings> sbd;
  bool reboots_after_panic = false;             ///< this node is known to have kernel.panic set
  TicketWaits ticket_waits;                     ///< from this node's booth
  std::map<std::string, ocf::Metadata> agents;  ///< by ocf::to_string() of the name
  std::map<std::string, std::string> enabled_units;  ///< the unit by resource id

  /// From the nodes that could be asked, by name.
  std::map<std::string, NodeAnswers> standby;
  std::vector<MirrorLink> mirror_links;

  facts::FenceRoutes fencing;                   ///< see add_fencing()
  std::vector<policy::view::Problem> problems;  ///< see add_problems()

  const model::Snapshot& snapshot() const { return *status.snapshot; }
  const ocf::Metadata* metadata(const policy::Resource& resource) const;
  const Durations* durations_of(const policy::Resource& resource, std::string_view operation,
                                std::int64_t interval_ms) const;
};

/// The facts of a CIB. `snapshot` was read from `cib`.
Facts read_facts(const model::Snapshot& snapshot, xml::Element cib);

/// Sets `fencing`, from `cib` and the settings of Corosync and sbd that `facts` has.
void add_fencing(xml::Element cib, Facts& facts);

/// Sets `problems` to those of the status. A CIB that has never run has only those of its settings.
void add_problems(xml::Element cib, const std::function<facts::FailedFencings()>& failed_fencings,
                  Facts& facts);

/// Adds the durations of operations and fencings. `events` are ascending in time.
void add_history(const std::vector<history::Event>& events, Facts& facts);

ocf::AgentName agent_name(const policy::Resource& resource);

}  // namespace systole::crmd::check_command
