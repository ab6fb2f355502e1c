#pragma once

#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"

namespace systole::observer::follow {

/// The lists of the file machine-files, which describes their patterns.
struct MachineFiles {
  std::vector<std::string> identity{};
  std::vector<std::string> behaviour{};

  bool is_identity(const std::string& path) const;
  bool is_behaviour(const std::string& path) const;
};

/// Errors: kVersion for another format, kSchema for a pattern outside of the two sections.
base::Result<MachineFiles> parse_machine_files(std::string_view text);

/// The keys that a node compares, apart from a machine's identity. The default has none.
struct Scope {
  /// Files and whole folders. A part "*" stands for any name.
  std::set<std::string> roots{};
  /// Further folders, which a service has named on any node. They are never forgotten.
  std::set<std::string> named{};
  std::set<std::string> closed{};  ///< mount points, and other paths that are left out
  std::string accepted{};          ///< the value of model::kAcceptedProperty

  /// The folders above a root count too, because they must exist and may protect it.
  bool covers(std::string_view key) const;

  bool operator==(const Scope&) const = default;
};

/// In these folders, each entry is either a package's or the administrator's.
inline constexpr std::array<std::string_view, 3> kRootsSharedWithPackages = {
    "/opt", "/usr/lib/cgi-bin", "/usr/share/nginx/html"};

/// The roots of every cluster.
std::set<std::string> usual_roots();

/// Rows of lib/model/rows.h. The parser skips those of other kinds.
void append_scope(const Scope& scope, std::string& text);
Scope parse_scope(std::string_view text);

}  // namespace systole::observer::follow
