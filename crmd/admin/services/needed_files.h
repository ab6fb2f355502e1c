#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/machine.h"
#include "crmd/admin/services/service.h"

/// The files of the resources, for `backup`, `cluster add` and the advice of `sync`.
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

/// The files that the member's parameters name, or that its agent reads.
NeededFiles needed_files(const Member& member);

/// The same for all resources and fence devices, and the settings and certificates that the survey
/// of `node` finds for the programs. The files in the cluster's mounts are left out.
base::Result<NeededFiles> needed_files(machines::Machine& node, xml::Element configuration);

}  // namespace systole::crmd::services
