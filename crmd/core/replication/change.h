#pragma once

#include <string>
#include <string_view>

#include "crmd/core/replication/replica.h"
#include "lib/cib/request.h"
#include "lib/xml/document.h"

namespace systole::crmd {

/// Applies a request to the replica: notifies, and reports a changed configuration and that a plan
/// is needed. All changes of the replica go through here, in the order of delivery.
cib::Outcome apply_change(const ReplicaContext& state, const cib::Request& request, Cause cause);

/// Whether what is kept on disk changed: the configuration, or its version by hand.
bool changed_stored(const cib::Outcome& outcome);

/// A change of the group's own, merged into the status section.
void modify_status(const ReplicaContext& state, const xml::Document& status, Cause cause);
/// The same in a section of the configuration; it shows as the cluster's, by way of `node`.
void modify_configuration(const ReplicaContext& state, std::string_view section,
                          const xml::Document& input, const std::string& node, const Now& now);

/// Asks the group to merge `status` into the status section. The DC plans after it.
void request_status_change(const Step& state, const xml::Document& status);

/// Removes what the path names ("/cib/status/..."); nothing there is no error.
void delete_path(const ReplicaContext& state, const std::string& path, Cause cause);

/// The same with all attributes of the root, which belong to no section.
void set_root_attribute(const ReplicaContext& state, std::string_view name, std::string_view value);

/// Who asked and when, for the stamps of the CIB.
cib::Origin origin_of(const std::string& node, const CibRequest& request, const Now& now);

/// The value of a cluster property (lib/model/properties.h), else `fallback`.
std::string cluster_property(const Replica& replica, std::string_view name,
                             std::string_view fallback);
/// The same as a length of time, `kLongest` at most; the default if it is missing or invalid.
Milliseconds property_duration(const Replica& replica, std::string_view name);
/// The same as a boolean.
bool property_is_true(const Replica& replica, std::string_view name);

/// The `node_state` of that id; null when there is none.
xml::Element node_state(const Replica& replica, std::string_view id);

/// The property stonith-enabled.
bool fencing_enabled(const Replica& replica);

}  // namespace systole::crmd
