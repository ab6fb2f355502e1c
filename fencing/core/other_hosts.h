#pragma once

#include <string>
#include <vector>

#include "fencing/core/state.h"

/// libvirt calls a guest "shut off" on a host that it has left by a migration. Such an answer
/// therefore counts only after the hosts of the other libvirt devices have given it too.
namespace systole::fencing {

/// Whether the device knows the guests of only one host.
bool is_libvirt_host(const Device& device);

/// One definition for each other known host, which asks that host about the guest `target`. A host
/// is left out if another node's guest has the same name there.
std::vector<Device> other_hosts(const State& state, const Device& device,
                                const std::string& target);

/// Takes the answer of a run with the purpose RunForDelay. Returns true if it has asked the next
/// host, or has failed the delayed run because a host does not confirm that the guest is off.
bool consult_other_hosts(Context& context, const Run& query, const ActionResult& result);

}  // namespace systole::fencing
