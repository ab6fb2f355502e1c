#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "crmd/survey/core/accounts.h"
#include "crmd/survey/node/queries.h"

/// Who owns the files on a service's mounts. This is the observer's only access to them, so it
/// happens in a process of its own, which the kernel kills after kOwnerScanLimit.
namespace systole::observer {

inline constexpr std::chrono::milliseconds kOwnerScanLimit{200};

/// The body of that process. It prints each pair of ids once, beginning with the upper folders.
int print_owners(const std::vector<std::string>& directories);

/// Whether that process has looked for a file, and has not found it.
bool is_missing_on_mount(const std::string& path, Queries& queries);

/// Runs the process, and adds its results.
void find_owners(const std::vector<std::string>& directories, Queries& queries, AccountUse& use);

}  // namespace systole::observer
