#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crmd/admin/change/crmsh.h"
#include "crmd/facts/source.h"
#include "lib/base/result.h"
#include "lib/cli/command.h"

/// The part of the command line that `systole plan` and `systole apply` share.
namespace systole::crmd::change {

/// `others` and the options that describe a change.
std::vector<cli::CommandOption> with_change_options(std::vector<cli::CommandOption> others);

/// The change that the user asks for. At most one of `file` and `revert` is set, and the operations
/// are applied after it.
struct ChangeRequest {
  std::string file{};  ///< "-" is standard input
  Unmentioned unmentioned = Unmentioned::kRemove;
  std::string revert{};
  std::vector<std::string> standby_nodes{};
  std::vector<std::pair<std::string, std::string>> moves{};  ///< resource and node
  /// The last operation. It gets the `<configuration>` of a CIB that has no status.
  std::function<base::Result<void>(xml::Element)> edit{};
  /// For a text that the user has just edited, and for a backup; see maintenance.h.
  bool ends_omitted_maintenance = false;
  /// The text of `file`, if the caller has read it already.
  std::optional<std::string> content{};
};

struct Invocation {
  ChangeRequest change;
  facts::Source source;  ///< the cluster or file whose configuration would change
};

base::Result<Invocation> read_invocation(const cli::Call& call);

}  // namespace systole::crmd::change
