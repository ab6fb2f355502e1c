#pragma once

#include <string>
#include <vector>

#include "crmd/admin/change/application.h"
#include "crmd/admin/cli/fence/arrangement.h"
#include "crmd/admin/machines/runner.h"
#include "lib/ocf/metadata.h"

/// The actions of `systole fence`.
namespace systole::crmd::fence_command {

inline constexpr cli::CommandOption kSecondSupply{
    "second-supply", 0, "",
    "The switch feeds a second power supply, so both\nswitches must cut the power"};
inline constexpr cli::CommandOption kFallback{
    "fallback", 0, "", "Use the device when the node's other devices\nhave failed"};
inline constexpr cli::CommandOption kPasswordFile{
    "password-file", 0, "FILE", "Read the password from this file (\"-\": standard\ninput)"};
inline constexpr cli::CommandOption kSecret{
    "secret", 0, "PARAMETER[=FILE]",
    "Ask for another secret, such as a token, or read\nit from a file"};
inline constexpr cli::CommandOption kDelay{"delay", 0, "DURATION",
                                           "On two nodes: the same as 'systole fence delay'"};

/// The help and the options of each action.
std::vector<cli::CommandAction> fence_actions();

// These return the exit code.
base::Result<int> list_devices(cli::Call& call);
base::Result<int> remove_devices(cli::Call& call, const std::vector<std::string>& ids);

/// The nodes that need a fence device: all but the guest nodes.
std::vector<std::string> fence_targets(const policy::Status& status);

struct Addition {
  cli::Call& call;
  change::Application& application;
  machines::Runner& runner;
  std::vector<std::string> words;  ///< the arguments after the agent
  fences::Relation relation = fences::Relation::kUnstated;
};

// These return the plan, which may refer to `addition`. They change nothing themselves.
base::Result<change::Plan> add_power_device(const Addition& addition, const std::string& agent);
base::Result<change::Plan> add_sbd(const Addition& addition);

/// Adds the remarks to the plan that the user sees.
inline void report(const Remarks& remarks, change::Preview& preview) {
  preview.warnings.insert(preview.warnings.end(), remarks.warnings.begin(), remarks.warnings.end());
  preview.object(remarks.objections);
}

/// Reads the metadata of a fence agent on this machine.
base::Result<ocf::Metadata> read_fence_metadata(const std::string& agent);

}  // namespace systole::crmd::fence_command
