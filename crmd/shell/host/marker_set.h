#pragma once

#include <set>
#include <string>
#include <string_view>

namespace systole::crmd {

/// Makes `names`, each after `prefix`, the only files of `folder` that begin with `prefix`. The
/// files are empty. It logs its errors.
void replace_markers(const std::string& folder, std::string_view prefix,
                     std::set<std::string> names);

/// The units that have a start condition among the drop-ins below `folder`, which serves none of
/// `managed`.
std::set<std::string> units_with_needless_condition(const std::string& folder,
                                                    const std::set<std::string>& managed);

}  // namespace systole::crmd
