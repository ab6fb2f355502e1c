#pragma once

#include <optional>

#include "agents/native/lvs/table/config.h"
#include "agents/native/lvs/table/option_reader.h"

namespace systole::lvs {

/// Reads one check of `server`, which belongs to `service`. Returns nothing for check=none.
/// Errors go to the reader.
std::optional<Check> read_check(const OptionReader& in, const ipvs::ServiceId& service,
                                const ipvs::Endpoint& server);

/// Validates the form of every check parameter, including those that no server uses.
void validate_check_values(const OptionReader& in);

}  // namespace systole::lvs
