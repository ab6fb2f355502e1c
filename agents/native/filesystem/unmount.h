#pragma once

#include <span>
#include "agents/native/filesystem/namespaces.h"
#include "agents/native/filesystem/plan.h"
#include "lib/base/result.h"

namespace systole::native::filesystem {

/// Carries out steps that all belong to `space`, and returns the first failure. `flags` is made of
/// MNT_FORCE and MNT_DETACH. This can hang and leaves the process in that namespace, so it is work
/// for run_bounded().
base::Result<void> run_steps(const Namespace& space, std::span<const Step> steps, int flags);

}  // namespace systole::native::filesystem
