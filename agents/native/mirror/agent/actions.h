#pragma once

#include "agents/native/common/agent.h"

namespace systole::mirror {

/// ocf:systole:mirror
const native::Agent& agent();

}  // namespace systole::mirror
