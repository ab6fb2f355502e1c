#pragma once

#include <map>
#include <string>

#include "crmd/core/replication/replica.h"
#include "crmd/core/replication/storage_state.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/message.h"

/// Maintains the lineage of this node's configuration, and chooses between the configurations of
/// nodes that meet. doc/decisions/0016-configurations-carry-their-ancestry.md has the reasons.
namespace systole::crmd {

/// Digest of what users have configured. It ignores the entries that the cluster writes itself.
std::string user_digest(const cib::Document& document);

/// The lineage of a configuration that has only a stamp of release 1. `digest` is its
/// user_digest(), or empty if the content is not known.
Lineage untracked_lineage(const Stamp& stamp, const Version& version, std::string digest);

/// Completes the lineage of the configuration that the controller starts with. `edited_offline`
/// is as in event::StoredCib.
void start_lineage(const StorageContext& state, bool edited_offline);

/// Records a change that a client of `sender` requested. Call it after the change is
/// applied and before it is persisted. `working`: the partition does the work of the cluster.
void note_user_change(const StorageContext& state, NodeNumber sender,
                      const message::CibChange& change, bool working);

/// Records that this partition fenced a node at `now`.
void note_fencing(const StorageContext& state, const Now& now);

/// Never for a list of one or two nodes, which may be a larger one that was cut down after a
/// disaster.
bool is_majority_of_nodes(const Replica& replica, std::size_t nodes);

/// Whether Lineage::majority_generation can rank these configurations. If one member lacks it,
/// all rank by the clocks.
bool have_majority_generations(const std::map<NodeNumber, message::Summary>& summaries);

/// Whether the lineages show that a's configuration is b's or a descendant of it.
bool provably_descends_from(const message::Summary& a, const message::Summary& b);
/// The same, or the versions suggest it where release 1 has made changes.
bool descends_from(const message::Summary& a, const message::Summary& b);

/// The member whose configuration the group uses. A descendant always wins over its ancestor.
/// Among configurations that have diverged, the higher admin_epoch wins, then the partition that
/// worked last. `preferred` wins ties.
NodeNumber choose_configuration(const std::map<NodeNumber, message::Summary>& summaries,
                                NodeNumber preferred);

/// Whether `loser` may have changes that `winner` lacks.
bool may_have_own_changes(const message::Summary& loser, const message::Summary& winner);

}  // namespace systole::crmd
