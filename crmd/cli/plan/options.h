#pragma once

#include <string>
#include <utility>
#include <vector>

#include "crmd/cli/input.h"
#include "crmd/cli/plan/crmsh.h"
#include "lib/base/result.h"
#include "lib/client/cib_client.h"

/// The part of the command line that `systole plan` and `systole apply` share.
namespace systole::crmd::plan_command {

enum ChangeOption : int {
  kShadow = policy::kFirstOwnOption,
  kRevert,
  kStandby,
  kMove,
  kMerge,
  kFirstApplyOption,
};

/// The options that describe a change.
extern const std::array<cli::Option, 5> kChangeOptions;

/// The change that the user asks for. At most one of `file` and `revert` is set, and the operations
/// are applied after it.
struct ChangeRequest {
  std::string file{};  ///< "-" is standard input
  Unmentioned unmentioned = Unmentioned::kRemove;
  std::string revert{};
  std::vector<std::string> standby_nodes{};
  std::vector<std::pair<std::string, std::string>> moves{};  ///< resource and node
};

struct Invocation {
  ChangeRequest change;
  client::CibSource target;  ///< the cluster or file whose configuration would change
  cib_model::ReadOptions reading;
};

/// Errors: kUsage.
base::Result<Invocation> read_invocation(const cli::CommandLine& line, std::string_view program);

}  // namespace systole::crmd::plan_command
