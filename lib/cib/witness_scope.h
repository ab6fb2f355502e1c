#pragma once

#include <string>
#include <vector>

#include "lib/xml/element.h"

namespace systole::cib {

/// A resource that the witness cannot keep from writing.
struct UncoveredResource {
  std::string id;
  std::string reason;               ///< a clause, such as "it is not on a mirror"
  bool needs_only_consent = false;  ///< model::kWitnessConsent would cover it
  bool is_denied = false;           ///< the user has set that attribute to false
  bool has_unknown_agent = false;   ///< Systole cannot tell whether it is a guest or storage

  bool operator==(const UncoveredResource&) const = default;
};

/// What a witness means for each configured resource.
struct WitnessScope {
  /// The witness alone fences a node only while this is empty.
  std::vector<UncoveredResource> uncovered;
  /// The ids of the primitives that need no lease, such as stateless ones and fence devices.
  std::vector<std::string> exempt;
  /// The ids of the primitives that a fenced node must not bring back into the cluster.
  std::vector<std::string> single;
  std::vector<std::string> units;    ///< the types of the systemd resources that a hold freezes
  std::vector<std::string> mirrors;  ///< the names of the DRBD resources of ocf:systole:mirror
  bool has_unmirrored_service = false;

  bool operator==(const WitnessScope&) const = default;
};

/// It does not depend on whether the cluster has a witness. Sets with rules are left out.
WitnessScope read_witness_scope(xml::Element cib);

/// Whether model::kWitnessProperty is set.
bool has_witness(xml::Element cib);

/// Whether a node may take the services of the other over once its lease has ended: fencing is on,
/// and a witness covers everything in `scope`.
bool fences_by_lease(xml::Element cib, const WitnessScope& scope);

}  // namespace systole::cib
