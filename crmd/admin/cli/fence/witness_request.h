#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crmd/admin/fences/witness_node.h"

namespace systole::crmd::fence_command {

/// The witness that the user has named. It has either `host` or `urls`.
struct WitnessRequest {
  std::string host{};
  std::vector<std::string> urls{};
  fences::TlsFiles tls{};
};

/// Reads the words after `fence add witness`, and the files that they name.
base::Result<WitnessRequest> read_witness_request(const std::vector<std::string>& words);

/// Whether a certificate ends within 60 days after the Unix time `now`.
bool ends_soon(const model::WitnessReport& report, std::int64_t now);

/// Why the nodes need a new record to fulfil the request, as a clause; empty if they do not.
std::string reason_to_replace(const WitnessRequest& request, const fences::WitnessNodes& nodes,
                              std::int64_t now);

/// REQUIRES: `url` is one of WitnessRequest::urls.
std::string host_of_url(std::string_view url);

}  // namespace systole::crmd::fence_command
