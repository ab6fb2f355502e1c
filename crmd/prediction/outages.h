#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "crmd/prediction/prediction.h"
#include "policy/plan.h"

namespace systole::crmd::prediction {

/// Why the fencing of each node has failed, by the node's name.
using FencingFailures = std::map<std::string, std::string, std::less<>>;

/// Whether an outage names this resource, and not its members or its parent: a primitive outside of
/// anonymous clones and bundles, an anonymous or promotable clone, or a bundle. A service can have
/// several of these; see policy::view::Resource::service.
bool has_own_outage(const policy::view::View& view, policy::view::ResourceIndex index);

/// Whether the resource is down only because it is ordered after one that is stopped on purpose.
/// The status still counts that as an outage.
bool follows_intended_stop(const Outage& outage);

/// The outages of a cluster that has settled. `view` was built from `plan`.
std::vector<Outage> find_outages(const policy::Plan& plan, const policy::view::View& view,
                                 const FencingFailures& fencing_failures);

}  // namespace systole::crmd::prediction
