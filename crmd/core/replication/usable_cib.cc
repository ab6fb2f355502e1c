#include "crmd/core/replication/usable_cib.h"

#include <algorithm>
#include <string_view>

#include "crmd/core/replication/client_request.h"
#include "lib/base/strings.h"
#include "lib/cib/schemas.h"
#include "lib/cib/usability.h"

namespace systole::crmd {
namespace {

constexpr base::ProtocolLevel kNewerFeatureSetsLevel = 4;

base::Result<void> check_feature_set_at(xml::Element root, base::ProtocolLevel level) {
  if (level >= kNewerFeatureSetsLevel || !cib::exceeds_feature_set(root, cib::kFeatureSet)) {
    return {};
  }
  return {
      base::Errc::kVersion,
      base::cat("feature set ", root.attribute_or("crm_feature_set", "0"),
                " needs peer protocol level ", kNewerFeatureSetsLevel, ", but level ", level,
                " is in use; upgrade all nodes, or keep crm_feature_set at ", cib::kFeatureSet)};
}

/// Only such a request can change the feature set or turn validation off. Trying every request on a
/// copy would double the cost of all changes.
bool may_change_root(const cib::Request& request) {
  if (!request.input) return false;
  if (request.operation != cib::Operation::kApplyDiff) return request.input.is("cib");
  for (const xml::Element change : request.input.children("change")) {
    const std::string_view path = change.attribute_or("path", "");
    if (!path.starts_with("/cib/configuration/") && !path.starts_with("/cib/status")) return true;
  }
  return false;
}

/// Older members could neither change nor delete it, and it would go on affecting the placement.
bool has_transient_utilization(xml::Element root) {
  const xml::Element status = root.first_child("status");
  if (!status) return false;
  for (const xml::Element state : status.children("node_state")) {
    const xml::Element transient = state.first_child("transient_attributes");
    if (!transient) continue;
    for (const xml::Element set : transient.children("utilization")) {
      if (set.first_child("nvpair")) return true;
    }
  }
  return false;
}

}  // namespace

base::ProtocolRange offered_levels(const Replica& replica, const base::ProtocolRange& supported) {
  const xml::Element root = replica.document.root();
  base::ProtocolLevel lowest = supported.lowest;
  if (cib::exceeds_feature_set(root, cib::kFeatureSet)) lowest = kNewerFeatureSetsLevel;
  if (replica.level >= kPacemaker3Level && has_transient_utilization(root))
    lowest = kPacemaker3Level;
  return {std::clamp(lowest, supported.lowest, supported.highest), supported.highest};
}

base::Result<void> check_stays_usable(const Replica& replica, const cib::Request& request) {
  const bool older_members = replica.level < kNewerFeatureSetsLevel;
  const bool unvalidated = replica.document.root().attribute("validate-with") == cib::kNoSchema;
  const bool may_delete =
      request.operation != cib::Operation::kCreate && request.target != "status";
  // Below level 4 a missed request would make the replicas diverge, so no patchset is trusted.
  const bool suspect =
      may_change_root(request) ||
      (older_members ? request.operation == cib::Operation::kApplyDiff : unvalidated && may_delete);
  if (!suspect) return {};
  cib::Document trial = replica.document.clone();
  if (!trial.apply(request).changed) return {};
  // Older members accept everything else, and so must this one.
  if (older_members) return check_feature_set_at(trial.root(), replica.level);
  if (trial.root().first_child("configuration")) return {};
  return {base::Errc::kSchema, "the change would leave the CIB without a configuration section"};
}

bool require_usable_cib(const ReplicaContext& state, base::ProtocolLevel level) {
  base::Result<void> usable = cib::check_usable(state.replica.document);
  if (usable) usable = check_feature_set_at(state.replica.document.root(), level);
  if (usable) return true;
  state.exiting = true;
  state.out.push_back(
      effect::Exit{effect::After::kStayDown,
                   base::cat("this node cannot use the CIB and has not changed its files: ",
                             usable.error().message)});
  return false;
}

}  // namespace systole::crmd
