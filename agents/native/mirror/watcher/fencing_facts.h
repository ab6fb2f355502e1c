#pragma once

#include <string>

#include "agents/native/mirror/core/observation.h"
#include "lib/xml/element.h"

namespace systole::mirror {

struct FencingFacts {
  Fencing kind = Fencing::kDisabled;
  /// From the loss of contact until the last device has used up its timeout, for the slower of the
  /// two nodes. A time that is too short costs a takeover, and never a write.
  Seconds time{};
};

FencingFacts read_fencing(xml::Element cib, const std::string& node, const std::string& peer);

}  // namespace systole::mirror
