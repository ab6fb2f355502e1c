#pragma once

#include <string>

#include "lib/base/result.h"

namespace systole::tester {

enum class AgentTemplate { kPlain, kPromotable };

/// Writes a working shell agent with mode 755 to `path`. The file's name becomes the agent's name.
/// Returns kUsage for a name that an agent cannot have, kExists if the file exists (it is never
/// overwritten), and kIo if it cannot be written.
base::Result<void> write_new_agent(const std::string& path, AgentTemplate kind);

}  // namespace systole::tester
