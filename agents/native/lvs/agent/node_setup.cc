#include "agents/native/lvs/agent/node_setup.h"

#include <net/if.h>
#include <sys/stat.h>
#include <unistd.h>

#include <set>

#include "agents/native/common/outcome.h"
#include "agents/native/common/small_file.h"
#include "agents/native/lvs/agent/sync_protection.h"
#include "agents/native/lvs/director/kernel_table.h"
#include "lib/base/log.h"
#include "lib/process/child.h"

namespace systole::lvs {
namespace {

base::Error missing_here(std::string_view parameter, std::string_view value,
                         std::string_view kind) {
  const std::string problem =
      base::cat("names '", value, "', which is not ", kind, " on this node");
  return {base::Errc::kUnsupported, native::bad_parameter(parameter, problem).message};
}

bool is_usable_file(const std::string& path, int mode) {
  struct stat status {};
  return stat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode) &&
         access(path.c_str(), mode) == 0;
}

base::Result<void> check_files(const RealServer& server) {
  for (const Check& check : server.checks) {
    if (check.kind == CheckKind::kCommand && !is_usable_file(check.command.front(), X_OK)) {
      return missing_here("check_command", check.command.front(), "an executable file");
    }
    if (check.kind == CheckKind::kHttps && check.verify && !check.ca_file.empty() &&
        !is_usable_file(check.ca_file, R_OK)) {
      return missing_here("check_ca_file", check.ca_file, "a readable file");
    }
  }
  return {};
}

std::set<std::string_view> sysctls_for(const Config& config) {
  // Without these, clients stay bound to a dead server until their entries expire.
  std::set<std::string_view> keys = {"net/ipv4/vs/expire_nodest_conn",
                                     "net/ipv4/vs/expire_quiescent_template"};
  for (const VirtualService& service : config.services) {
    for (const auto* list : {&service.servers, &service.fallbacks}) {
      for (const RealServer& server : *list) {
        if (server.destination.method != ipvs::Method::kNat) continue;
        keys.insert(server.destination.endpoint.address.is_ipv6() ? "net/ipv6/conf/all/forwarding"
                                                                  : "net/ipv4/ip_forward");
      }
    }
  }
  return keys;
}

base::Result<void> turn_on_sysctls(const Config& config) {
  for (const std::string_view key : sysctls_for(config)) {
    // Writing a forwarding switch resets the setting of every interface, so it is read first.
    if (native::read_sysctl(key).value_or("0") != "0") continue;
    if (auto written = native::write_sysctl(key, "1"); !written) {
      return {written.error().code, written.error().message + "; see the parameter set_sysctls"};
    }
    base::log(base::LogLevel::kNotice, "Set /proc/sys/", key, " to 1");
  }
  return {};
}

}  // namespace

base::Result<void> check_node(const Config& config) {
  if (config.sync && if_nametoindex(config.sync->nic.c_str()) == 0) {
    return missing_here("sync_interface", config.sync->nic, "an interface");
  }
  for (const VirtualService& service : config.services) {
    for (const RealServer& server : service.servers) {
      if (auto usable = check_files(server); !usable) return usable;
    }
  }
  return {};
}

base::Result<ipvs::Kernel> load_ipvs() {
  auto kernel = ipvs::Kernel::open();
  if (kernel || kernel.error().code != base::Errc::kUnsupported) return kernel;
  // The kernel loads schedulers on demand, but not ip_vs itself.
  const auto loaded = process::run({.argv = {"/sbin/modprobe", "ip_vs"}}, {});
  if (!loaded || loaded->code != 0) {
    base::log(base::LogLevel::kError, "Cannot load the kernel module ip_vs: ",
              loaded ? std::string(base::trim(loaded->err.text())) : loaded.error().message);
  }
  return ipvs::Kernel::open();
}

base::Result<void> set_up_node(ipvs::Kernel& kernel, const Config& config) {
  if (config.set_sysctls) {
    if (auto set = turn_on_sysctls(config); !set) return set;
  }
  if (config.timeouts != ipvs::Timeouts()) {
    if (auto set = kernel.set_timeouts(config.timeouts); !set) return set;
  }
  if (!config.sync) return {};
  if (auto secured = protect_sync(config.sync->group); !secured) return secured;
  return ensure_sync(kernel, *config.sync, OtherSync::kReplace);
}

}  // namespace systole::lvs
