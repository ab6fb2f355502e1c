#include "crmd/admin/machines/site.h"

#include <unistd.h>
#include <array>
#include <climits>
#include <thread>
#include "crmd/admin/machines/conf_rollout.h"
#include "crmd/admin/machines/network.h"
#include "lib/base/strings.h"
#include "lib/ocf/metadata_source.h"
#include "lib/process/file.h"

namespace systole::crmd::machines {

base::Result<std::unique_ptr<Machine>> Site::open(Connector& connector,
                                                  const corosync_conf::Node& node,
                                                  const std::vector<std::string>& server) {
  return connector.open(node, server);
}

bool Site::is_own_host(const std::string& host) {
  std::array<char, HOST_NAME_MAX + 1> own{};
  ::gethostname(own.data(), own.size() - 1);
  return base::equal_ignoring_case(host, own.data()) || is_own_address(host);
}

bool Site::is_root() {
  return ::geteuid() == 0;
}

base::Result<std::string> Site::read_conf() {
  return process::read_file(kConfPath);
}

base::Result<std::string> Site::agent_metadata(const ocf::AgentName& agent) {
  return ocf::read_metadata_text(agent, {"PATH=/usr/sbin:/usr/bin:/sbin:/bin"});
}

base::Result<void> Site::save_private_file(const std::string& path, const std::string& content) {
  return process::replace_file(path, content, {.mode = 0600, .sync = true});
}

std::chrono::steady_clock::time_point Site::now() {
  return std::chrono::steady_clock::now();
}

void Site::sleep(base::Milliseconds time) {
  std::this_thread::sleep_for(time);
}

}  // namespace systole::crmd::machines
