#pragma once

#include <string>

#include "crmd/admin/machines/machine.h"

namespace systole::crmd::fences {

/// The PEM texts for one end of a TLS connection. Each may be empty.
struct TlsFiles {
  std::string authority{};
  std::string certificate{};
  std::string key{};

  bool operator==(const TlsFiles&) const = default;
};

struct WitnessCertificates {
  TlsFiles server;
  TlsFiles client;
};

/// Runs openssl on `node` to make certificates for an etcd at the IP address `address`. They last
/// ten years. The key of their authority is discarded, so nobody can issue further ones.
base::Result<WitnessCertificates> issue_witness_certificates(machines::Machine& node,
                                                             const std::string& address);

}  // namespace systole::crmd::fences
