#pragma once

#include <string>

#include "lib/cli/terminal.h"
#include "lib/model/fence_test.h"

namespace systole::crmd::fences {

/// A table of the paths, and then the verdict for each target. Control characters are escaped.
std::string result_text(const model::FenceTest& test, const cli::Terminal& terminal);

/// As schemas/api/fence-test-1.schema.json describes it.
std::string result_json(const model::FenceTest& test);

}  // namespace systole::crmd::fences
