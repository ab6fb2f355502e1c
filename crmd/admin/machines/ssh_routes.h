#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>
#include "lib/corosync_conf/settings.h"

namespace systole::crmd::machines {

/// One way to reach a node.
struct SshRoute {
  std::vector<std::string> words;  ///< options of ssh, "--", and the destination
  std::string endpoint{};          ///< equal for routes that lead to the same host and port

  bool operator==(const SshRoute&) const = default;
};

/// What `ssh -G` prints, by keyword.
using SshSettings = std::map<std::string, std::string>;

/// The settings that ssh would use for the words of a route; empty if it fails. It opens no
/// connection. `prefix` comes before "ssh", to run it as another user.
SshSettings read_ssh_settings(std::vector<std::string> prefix,
                              const std::vector<std::string>& words);

/// The routes in the order in which to try them. The node's name comes first if it resolves to one
/// of its links, or if the user's settings say where it leads. Each link follows, first with the
/// user's settings for the name and then with those for its address. `resolved` has the addresses
/// of the name.
std::vector<SshRoute> ssh_routes(
    const corosync_conf::Node& node, const std::vector<std::string>& resolved,
    const std::function<SshSettings(const std::vector<std::string>&)>& settings_for);

}  // namespace systole::crmd::machines
