#pragma once

#include <vector>

#include "crmd/admin/services/service.h"

namespace systole::crmd::services {

/// A service as it was read, and as it should be. Either can be absent.
struct Difference {
  Service before;
  Service after;

  bool is_removal() const { return after.form == Service::Form::kAbsent; }
};

/// Writes only what differs, so that everything else about the services stays: timeouts, roles,
/// maintenance and other constraints. Errors: kExists for a name or a claim that is taken, and
/// those of put_relations().
base::Result<void> write_differences(xml::Element configuration,
                                     const std::vector<Difference>& differences);

/// The top-level resources of a service: its own, and then its companions. Empty if it is absent.
std::vector<xml::Element> resources_of(xml::Element configuration, const std::string& service);

}  // namespace systole::crmd::services
