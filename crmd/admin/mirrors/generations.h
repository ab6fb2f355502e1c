#pragma once

#include <string_view>

namespace systole::crmd::mirrors {

/// Whether DRBD refuses two copies as "unrelated data". Both arguments are the output of `drbdadm
/// get-gi`. False if one cannot be read.
bool are_unrelated(std::string_view one, std::string_view other);

}  // namespace systole::crmd::mirrors
