#pragma once

#include <string_view>

namespace systole::tester {

/// The texts of the files in agents/tester/scripts/.
extern const std::string_view kClusterToolScript;
extern const std::string_view kPlainAgentScript;
extern const std::string_view kPromotableAgentScript;

}  // namespace systole::tester
