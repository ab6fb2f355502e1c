#include "crmd/shell/daemon_options.h"

namespace systole::crmd {
namespace {

constexpr DaemonDescription kDaemons[] = {
    {"pacemaker-controld", "Controller options", "the controller", model::ListedBy::kController},
    {"pacemaker-schedulerd", "Policy engine options", "the policy engine",
     model::ListedBy::kScheduler},
    {"pacemaker-based", "CIB options", "the cluster information base", model::ListedBy::kCib},
    {"pacemaker-attrd", "Attribute options", "node attributes", std::nullopt},
};

}  // namespace

const DaemonDescription* find_daemon(std::string_view program) {
  for (const DaemonDescription& daemon : kDaemons) {
    if (daemon.program == program) return &daemon;
  }
  return nullptr;
}

}  // namespace systole::crmd
