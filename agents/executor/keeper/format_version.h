#pragma once

#include <string>
#include <string_view>

#include "lib/base/result.h"
#include "lib/base/strings.h"

namespace systole::executor {

/// Compares the format name `found` at the start of file `path` with `supported`, which ends in a
/// version number ("systole-run-1"). Returns kVersion if it is a later version of the same format.
inline base::Result<void> refuse_newer_format(const std::string& path, std::string_view found,
                                              std::string_view supported) {
  const std::string_view family = supported.substr(0, supported.rfind('-') + 1);
  if (!found.starts_with(family)) return {};
  const auto version = [&family](std::string_view name) {
    return base::parse_integer<unsigned>(name.substr(family.size())).value_or(0);
  };
  if (version(found) <= version(supported)) return {};
  return {base::Errc::kVersion, base::cat(path, " was written by a newer release (format ", found,
                                          ", supported: ", supported,
                                          "); install that release again or reboot this node")};
}

}  // namespace systole::executor
