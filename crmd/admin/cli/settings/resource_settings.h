#pragma once

#include <map>

#include "crmd/admin/change/assignment.h"

namespace systole::crmd::settings {

/// The parameters, meta attributes and operations of resources. A name says by itself which of the
/// three it is, and for a group also which member it belongs to.
class ResourceSettings {
 public:
  base::Result<void> assign_to(xml::Element resource, const change::Assignment& wanted);

  /// All names that assign_to() accepts for the resource.
  facts::Names names_for(xml::Element resource);

 private:
  /// Empty if the agent does not answer on this machine.
  const ocf::Metadata& metadata_of(xml::Element primitive);
  facts::Names parameters_of(xml::Element primitive);
  facts::Names operation_settings_of(xml::Element primitive);
  base::Result<void> assign_parameter(const std::vector<xml::Element>& owners,
                                      const change::Assignment& wanted);

  std::map<std::string, ocf::Metadata> metadata_;  ///< by agent
};

}  // namespace systole::crmd::settings
