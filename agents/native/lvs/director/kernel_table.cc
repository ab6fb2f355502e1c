#include "agents/native/lvs/director/kernel_table.h"

#include <algorithm>

#include "agents/native/lvs/table/reconcile.h"

namespace systole::lvs {
namespace {

base::Result<void> apply_change(ipvs::Kernel& kernel, const ipvs::ServiceId& id,
                                const DestinationChange& change) {
  using Kind = DestinationChange::Kind;
  if (change.kind == Kind::kAdd) return kernel.add_destination(id, change.destination);
  if (change.kind == Kind::kEdit) return kernel.edit_destination(id, change.destination);
  return kernel.remove_destination(id, change.destination);
}

base::Result<void> reconcile_service(ipvs::Kernel& kernel, const VirtualService& wanted,
                                     const std::vector<ipvs::Service>& present,
                                     const HealthMap& health) {
  const ipvs::ServiceId& id = wanted.service.id;
  const auto found = std::ranges::find(present, id, &ipvs::Service::id);
  base::Result<void> result;
  if (found == present.end()) {
    result = kernel.add_service(wanted.service);
    // The kernel continues a dump by position, so the list can lack a service if another resource
    // has removed one meanwhile.
    if (!result && result.error().code == base::Errc::kExists) {
      result = kernel.edit_service(wanted.service);
    }
    if (!result) return result;
  } else if (*found != wanted.service) {
    result = kernel.edit_service(wanted.service);
  }
  const auto entries = kernel.destinations(id);
  if (!entries) return entries.error();
  Destinations current;
  for (const auto& entry : *entries) current.emplace(entry.destination.endpoint, entry.destination);
  for (const DestinationChange& change :
       destination_changes(current, wanted_destinations(wanted, health, current))) {
    base::Result<void> done = apply_change(kernel, id, change);
    if (result) result = std::move(done);
  }
  return result;
}

}  // namespace

base::Result<void> reconcile_kernel(ipvs::Kernel& kernel, const Config& config,
                                    const HealthMap& health) {
  const auto present = kernel.services();
  if (!present) return present.error();
  base::Result<void> result;
  for (const VirtualService& service : config.services) {
    base::Result<void> done = reconcile_service(kernel, service, *present, health);
    if (result) result = std::move(done);
  }
  return result;
}

base::Result<KernelTable> read_kernel_table(ipvs::Kernel& kernel, const Config& config) {
  KernelTable table;
  for (const VirtualService& service : config.services) {
    auto entries = kernel.destinations(service.service.id);
    if (!entries) return entries.error();
    table.emplace(service.service.id, *std::move(entries));
  }
  return table;
}

base::Result<void> ensure_sync(ipvs::Kernel& kernel, const ipvs::SyncSettings& settings,
                               OtherSync other) {
  const auto running = kernel.sync_daemons();
  if (!running) return running.error();
  for (const ipvs::SyncRole role : {ipvs::SyncRole::kBackup, ipvs::SyncRole::kMaster}) {
    if (const auto found = running->find(role); found != running->end()) {
      if (other == OtherSync::kKeep || found->second == settings) continue;
      if (auto stopped = kernel.stop_sync(role); !stopped) return stopped;
    }
    base::Result<void> started = kernel.start_sync(role, settings);
    // Another resource may have started it in the meantime.
    if (!started && started.error().code != base::Errc::kExists) return started;
  }
  return {};
}

}  // namespace systole::lvs
