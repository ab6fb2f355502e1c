#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/runner.h"
#include "lib/cli/command.h"

/// The actions of `systole cluster`. Each returns the exit code.
namespace systole::crmd::cluster_command {

inline constexpr cli::CommandOption kTolerate{"tolerate", 0, "DURATION",
                                              "How long a node may be silent before\nit is fenced "
                                              "(default: 3s, and 10s\non virtual machines)"};
inline constexpr cli::CommandOption kName{"name", 0, "NAME", "The name of the cluster"};
inline constexpr cli::CommandOption kQdevice{
    "qdevice", 0, "HOST", "Use corosync-qnetd on this host as the\nquorum device"};
inline constexpr cli::CommandOption kAll{"all", 'a', "", "All nodes"};
inline constexpr cli::CommandOption kRolling{"rolling", 0, "",
                                             "One node after the other, while the\n"
                                             "services run on the others"};
inline constexpr cli::CommandOption kConfirm{
    "confirm", 0, "", "You have switched the absent nodes off,\nso they need no fencing"};

struct Invocation {
  cli::Call& call;
  std::vector<std::string> words;  ///< the arguments after the action
  machines::Runner& runner;
};

base::Result<int> create(const Invocation& invocation);
base::Result<int> add(const Invocation& invocation);
base::Result<int> remove(const Invocation& invocation);
base::Result<int> link(const Invocation& invocation);
base::Result<int> change_address(const Invocation& invocation);
base::Result<int> rekey(const Invocation& invocation);
base::Result<int> destroy(const Invocation& invocation);
base::Result<int> tune(const Invocation& invocation);
base::Result<int> start(const Invocation& invocation);
base::Result<int> stop(const Invocation& invocation);
base::Result<int> restart(const Invocation& invocation);
base::Result<int> unblock(const Invocation& invocation);
/// For systole-lone-start.service: unblocks one of two nodes that has booted alone, if it knows
/// that its peer's copy of each mirror is outdated.
base::Result<int> start_alone(const Invocation& invocation);

}  // namespace systole::crmd::cluster_command
