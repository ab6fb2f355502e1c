#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "lib/base/result.h"
#include "lib/model/fence_test.h"

namespace systole::crmd::fences {

/// Has this node's fencer test the devices of `targets`. Secrets in the result are masked.
base::Result<model::FenceTest> ask_fencer(const std::vector<std::string>& targets,
                                          std::chrono::seconds timeout);

}  // namespace systole::crmd::fences
