#include "tests/simulation/guest.h"

#include <utility>

namespace systole::simulation {

void Guest::follow_machine() {
  if (!at_.blueprint.has(Dimension::kGuests)) return;
  const std::string& primitive = at_.blueprint.resources.back().id;
  Microseconds started_at{};
  bool may_run = false;
  for (Host* host : at_.hosts) {
    const Instance& instance = host->services().at(primitive);
    if (instance.active && instance.started_at > started_at) started_at = instance.started_at;
    may_run = may_run || instance.active || instance.awaits_fencing;
  }
  Host& guest = *at_.remotes.back();
  // A guest that has crashed by itself stays down until its machine is started again.
  if (std::exchange(started_at_, started_at) != started_at) {
    guest.crash(0s);
    if (started_at != 0s) guest.boot();
  }
  if (!may_run) guest.services().note_fenced();
}

}  // namespace systole::simulation
