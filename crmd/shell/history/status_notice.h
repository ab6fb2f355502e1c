#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "lib/history/event.h"
#include "lib/xml/element.h"

namespace systole::crmd {

/// A change of the status section that may be the cause of a decision.
struct StatusChange {
  /// Of several changes before one plan, the last with the greatest weight is its cause.
  enum class Weight : std::uint8_t {
    kRoutine,  ///< the cluster's own work makes such changes, as it does to promotion scores
    kExternal,
    kShutdown,
  };
  /// Its node is the id in the CIB, and its text lacks the node's name at the end.
  history::Notice notice;
  Weight weight = Weight::kExternal;
  /// It is an attribute such as `pingd`, with which agents and monitors report a fault.
  bool reports_health = false;
};

/// Describes an attribute, a shutdown request, a ticket or a cleanup in a patchset, with secrets
/// masked. Nothing for any other change, or for an attribute that no plan for `cib` reads. `cib`
/// may be null.
std::optional<StatusChange> status_change(std::string_view patchset, xml::Element cib);

}  // namespace systole::crmd
