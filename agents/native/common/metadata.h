#pragma once

#include <string>

namespace systole::native {

struct Agent;

/// The XML that the action meta-data prints (OCF Resource Agent API 1.1).
std::string metadata_of(const Agent& agent);

}  // namespace systole::native
