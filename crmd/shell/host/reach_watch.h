#pragma once

#include <set>
#include <string>
#include <vector>

#include "crmd/core/wire/event.h"
#include "lib/xml/element.h"

namespace systole::crmd {

/// When the check of `service add --needs` passes again on this node, that is a sign of repair: the
/// service has probably failed here because it could not reach its hosts.
class ReachWatch {
 public:
  /// Call it with each change of the CIB. Returns the requests that clear such failures.
  std::vector<event::AttributeCall> note_change(xml::Element cib, const std::string& node_id,
                                                std::string_view patchset);

 private:
  std::set<std::string, std::less<>> failing_;  ///< the services whose check does not pass
};

}  // namespace systole::crmd
