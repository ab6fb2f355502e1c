#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agents/native/lvs/control/run_files.h"
#include "lib/base/result.h"
#include "lib/netlink/ipvs/table.h"
#include "lib/process/unique_fd.h"

namespace systole::lvs {

/// What a resource may have put into the kernel. The agent writes it before it changes the kernel.
/// A stop therefore removes exactly this, even after an interrupted start or with parameters that
/// have become invalid, and never touches a service that belongs to somebody else.
struct Claim {
  std::string resource{};
  std::set<ipvs::ServiceId> services{};
  bool uses_sync = false;
};

/// Nothing if the resource has no claim. A file that cannot be understood is an error.
base::Result<std::optional<Claim>> read_claim(const RunFiles& files);
base::Result<void> write_claim(const RunFiles& files, const Claim& claim);

/// The claims of the other resources on this node. One that cannot be read is logged and skipped.
base::Result<std::vector<Claim>> other_claims(const RunFiles& files);

/// Creates the directory of `files`, and waits until no other action of the agent is changing a
/// claim. The lock ends with the descriptor.
base::Result<process::UniqueFd> lock_claims(const RunFiles& files);

}  // namespace systole::lvs
