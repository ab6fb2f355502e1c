#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"

namespace systole::crmd::dashboard {

/// The dashboard of one node.
struct Endpoint {
  std::string url;  ///< ends with a slash
  std::string token{};
  std::string certificates{};  ///< PEM; empty for those that the system trusts
};

/// A cluster of the fleet.
struct Member {
  std::string name;
  std::vector<Endpoint> endpoints{};
};

struct FleetOptions {
  /// Reads a file that the list names.
  std::function<base::Result<std::string>(const std::string& path)> read;
  bool allows_plain_http = false;
};

/// Reads the list of doc/admin/fleet.md. An error names its line, but never a token.
base::Result<std::vector<Member>> parse_fleet(std::string_view text, const FleetOptions& options);

}  // namespace systole::crmd::dashboard
