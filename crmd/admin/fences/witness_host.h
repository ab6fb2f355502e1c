#pragma once

#include <memory>
#include <string>

#include "crmd/admin/fences/witness_certificates.h"
#include "crmd/admin/machines/connector.h"

/// The etcd that Systole sets up on a third machine. Each id of a record has an instance with its
/// own unit, files and port, so nothing else on that machine is touched.
namespace systole::crmd::fences {

/// The machine need not have Systole. It can only run jobs.
base::Result<std::unique_ptr<machines::Machine>> connect_to_witness_host(
    machines::Connector& connector, const std::string& destination);

/// The IP address to which an ssh destination leads. The guards use it, so that they need no DNS.
base::Result<std::string> witness_address(const std::string& destination);

/// A TCP port that neither a program nor a stopped instance has. Errors: kNoSuchFile without etcd.
base::Result<int> choose_etcd_port(machines::Machine& host);

struct EtcdInstance {
  std::string id{};
  std::string address{};
  int port = 0;
  TlsFiles tls{};

  std::string url() const;
};

/// Installs the instance, starts it, and enables it at boot.
base::Result<void> install_etcd(machines::Machine& host, const EtcdInstance& instance);
/// Whether the instance runs as the user of Debian's etcd, as those of release 0.6 do.
base::Result<bool> shares_user_with_etcd(machines::Machine& host, const std::string& id);
/// Restarts the instance under the witness's own user. Its record and its certificates stay.
base::Result<void> give_own_user(machines::Machine& host, const std::string& id);
/// Stops the instance and deletes its files, as far as they exist.
base::Result<void> remove_etcd(machines::Machine& host, const std::string& id);

std::string etcd_unit(const std::string& id);

}  // namespace systole::crmd::fences
