#pragma once

#include <cstddef>
#include <limits>
#include <string>

#include "crmd/what_if/report.h"
#include "lib/cli/terminal.h"

namespace systole::crmd::what_if_command {

/// The width for a matrix that has a column for each resource instead of each service.
inline constexpr std::size_t kEveryResource = std::numeric_limits<std::size_t>::max();

/// The matrix, the reason for each outage, and the verdict. If a column for each service would
/// make the matrix wider than `width`, the columns count the services of each effect instead.
std::string matrix_text(const what_if::Report& report, std::size_t width,
                        const cli::Terminal& terminal);

}  // namespace systole::crmd::what_if_command
