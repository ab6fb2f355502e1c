#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "crmd/admin/machines/machine.h"
#include "lib/cli/command.h"
#include "lib/corosync_conf/settings.h"

namespace systole::crmd::machines {

inline constexpr cli::CommandOption kSshUser{
    "ssh-user", 0, "USER",
    "Log in to the other nodes as this user, who must\nbe root or may use sudo"};

/// Whether ssh and sudo may ask the user for a password.
enum class Prompts : std::uint8_t { kAllowed, kNever };

/// Whether this is the machine that `node` describes.
bool is_this_machine(const corosync_conf::Node& node);

/// Opens sessions with the user's own ssh and sudo. This machine is reached without ssh. Under
/// sudo, ssh runs as the calling user, or as root if only root can log in.
class Connector {
 public:
  explicit Connector(const cli::Call& call, Prompts prompts = Prompts::kAllowed);

  /// Tries each of ssh_routes(). Errors: kNotConnected, kPermission, and kVersion for another
  /// protocol.
  base::Result<std::unique_ptr<Machine>> connect(const corosync_conf::Node& node);
  /// The same with other arguments for `systole`, which must make it greet as the server does.
  base::Result<std::unique_ptr<Machine>> connect(const corosync_conf::Node& node,
                                                 std::vector<std::string> arguments);
  /// For a machine without Systole: a shell `script` is the server. It must contain no data.
  base::Result<std::unique_ptr<Machine>> connect_to_script(const std::string& host,
                                                           const std::string& script);

 private:
  friend class Site;

  base::Result<std::unique_ptr<Machine>> open(const corosync_conf::Node& node,
                                              const std::vector<std::string>& server);
  /// `arguments` are those of ssh, with the destination and the command.
  base::Result<std::unique_ptr<Machine>> log_in(const std::string& name,
                                                const std::vector<std::string>& arguments);

  base::Result<std::unique_ptr<Machine>> start(const std::string& name,
                                               std::vector<std::string> argv);

  std::optional<std::string> user_;
  Prompts prompts_;
  std::string backup_folder_;
  std::optional<std::string> password_;  ///< the last that sudo has been given
};

}  // namespace systole::crmd::machines
