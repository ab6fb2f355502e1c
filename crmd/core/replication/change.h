#pragma once

#include <string>
#include <string_view>

#include "crmd/core/state.h"
#include "lib/cib/request.h"
#include "lib/xml/document.h"

namespace systole::crmd {

/// What a change of the replica means for the plan in use.
enum class Cause : std::uint8_t {
  kOutside,    ///< the plan may be wrong now
  kAttribute,  ///< the same, but such changes may come without end
  kExpected,   ///< the plan foresaw it
};

/// Applies a request to the replica: notifies, stores a changed configuration, and says that a plan
/// is needed. All changes of the replica go through here, in the order of delivery.
cib::Outcome apply_change(ControllerState& state, const cib::Request& request, Cause cause);

/// The same for a request of a client of `sender`. If it changes the configuration, the lineage
/// records that.
cib::Outcome apply_user_change(ControllerState& state, const cib::Request& request,
                               NodeNumber sender, const Now& now);

/// Whether what is kept on disk changed: the configuration, or its version by hand.
bool changed_stored(const cib::Outcome& outcome);

/// A change of the group's own, merged into the status section.
void modify_status(ControllerState& state, const xml::Document& status, Cause cause);
/// The same in a section of the configuration; it shows as the cluster's, by way of `node`.
void modify_configuration(ControllerState& state, std::string_view section,
                          const xml::Document& input, const std::string& node, const Now& now);

/// Removes what the path names ("/cib/status/..."); nothing there is no error.
void delete_path(ControllerState& state, const std::string& path, Cause cause);

/// The same with all attributes of the root, which belong to no section.
void set_root_attribute(ControllerState& state, std::string_view name, std::string_view value);

/// Who asked and when, for the stamps of the CIB.
cib::Origin origin_of(const std::string& node, const CibRequest& request, const Now& now);

/// The value of a property of the cluster (lib/cib/attribute_sets.h), else `fallback`.
std::string cluster_property(const ControllerState& state, std::string_view name,
                             std::string_view fallback);
/// The same as a length of time, `kLongest` at most; `fallback` also for what is none.
Milliseconds property_duration(const ControllerState& state, std::string_view name,
                               Milliseconds fallback);

/// The `node_state` of that id; null when there is none.
xml::Element node_state(const ControllerState& state, std::string_view id);

}  // namespace systole::crmd
