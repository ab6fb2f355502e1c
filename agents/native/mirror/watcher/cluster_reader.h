#pragma once

#include <string_view>

#include "agents/native/mirror/control/settings.h"
#include "agents/native/mirror/core/observation.h"
#include "agents/native/mirror/watcher/fencing_facts.h"
#include "lib/cib/attribute_sets.h"

namespace systole::mirror {

/// The transient attributes of a node. The texts belong to the document.
cib::Values transient_attributes(xml::Element cib, std::string_view node);

/// `fencing` is passed in because it changes only with the configuration, and is slow to read.
ClusterFacts read_cluster(xml::Element cib, std::string_view mirror, const Settings& settings,
                          const FencingFacts& fencing);

/// Whether `node` is stopping a member of a group that comes after the mount on `directory`.
bool is_stopping_user_of(xml::Element cib, std::string_view node, const std::string& directory);

/// The name that the peer reports for its disk; empty if it reports none.
std::string read_peer_disk(xml::Element cib, std::string_view mirror, const Settings& settings);

}  // namespace systole::mirror
