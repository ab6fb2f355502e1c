#pragma once

#include <string>

#include "crmd/admin/cli/mirror/actions.h"
#include "crmd/admin/mirrors/disk.h"

namespace systole::crmd::mirror_command {

/// The copy from which a node gets its data.
struct SourceCopy {
  machines::Machine* node = nullptr;
  std::string device{};
  mirrors::Disk disk{};
};

/// A new installation can give the service's user another id, and a failover would then fail. This
/// adds the steps that correct the ids on `target`, or an objection if that is not possible. With
/// --force, a step that fails only warns, because the second copy may be more urgent.
void plan_owner_ids(const SourceCopy& source, machines::Machine& target, cli::Call& call,
                    change::Plan& plan);

}  // namespace systole::crmd::mirror_command
