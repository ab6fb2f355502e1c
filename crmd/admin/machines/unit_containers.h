#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/machines/machine.h"
#include "crmd/admin/machines/unit_survey.h"

/// Units whose containers Docker can start again without the unit, and so without the cluster.
namespace systole::crmd::machines {

struct ContainerStarts {
  /// There is a `compose up`, a `compose start`, or a container with a restart policy.
  bool can_restart = false;
  /// The operands of `docker start`, whose policies only Docker knows.
  std::vector<std::string> existing{};
};

/// `commands` are lines of a shell script, or of a property such as ExecStart.
ContainerStarts find_container_starts(std::string_view commands);

/// Looks at the unit's commands, and into the user's own scripts among them.
bool leaves_containers_to_docker(Machine& node, const Unit& unit);

}  // namespace systole::crmd::machines
