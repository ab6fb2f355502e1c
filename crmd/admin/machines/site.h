#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>
#include "crmd/admin/machines/connector.h"
#include "crmd/facts/replaceable.h"

namespace systole::crmd::machines {

/// The machine on which a command runs, and its way to the others.
class Site : public facts::Replaceable<Site> {
 public:
  /// Opens a session whose other end is the program `server`.
  virtual base::Result<std::unique_ptr<Machine>> open(Connector& connector,
                                                      const corosync_conf::Node& node,
                                                      const std::vector<std::string>& server);

  /// Whether this machine has that name or address.
  virtual bool is_own_host(const std::string& host);
  virtual bool is_root();
  /// This machine's corosync.conf.
  virtual base::Result<std::string> read_conf();
  virtual base::Result<std::string> agent_metadata(const ocf::AgentName& agent);
  /// Replaces a file with one that only the user may read.
  virtual base::Result<void> save_private_file(const std::string& path, const std::string& content);

  virtual std::chrono::steady_clock::time_point now();
  virtual void sleep(base::Milliseconds time);
};

}  // namespace systole::crmd::machines
