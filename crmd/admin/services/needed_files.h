#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/machine.h"
#include "crmd/admin/services/service.h"

/// The files that the definitions of resources name, for `backup`, `cluster add` and the advice of
/// `sync`. The observer finds what a running program uses; see comparison.h.
namespace systole::crmd::services {

/// A file or folder that a resource needs on each of its nodes. It need not exist.
struct NeededFile {
  std::string path;
  machines::Depth depth = machines::Depth::kItself;
  std::string reload{};  ///< the command that puts a change into effect; empty if none is needed
  /// `backup` and `cluster add` leave out what a package installs and
  /// what may be the service's data.
  bool is_copied = true;
  /// A file of the package that the path belongs to. A node without that file gets no copy.
  std::string installed_with{};
};
using NeededFiles = std::vector<NeededFile>;

/// What the member's kind lists, as `node` knows it.
base::Result<NeededFiles> needed_files(machines::Machine& node, const Member& member);

/// The same for all resources and fence devices, without what lies in their mounts.
base::Result<NeededFiles> needed_files(machines::Machine& node, xml::Element configuration);

/// The paths among the member's parameters, without those that change while a service runs.
NeededFiles files_in_parameters(const Member& member);

std::string restart_command(const Member& member);

}  // namespace systole::crmd::services
