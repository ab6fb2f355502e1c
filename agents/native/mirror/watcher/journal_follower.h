#pragma once

#include <cstdint>
#include <string>

namespace systole::mirror {

/// Keeps the copy's JournalMark up to date, in a thread that ends with the process.
void follow_journal(const std::string& mirror, std::int64_t minor);

}  // namespace systole::mirror
