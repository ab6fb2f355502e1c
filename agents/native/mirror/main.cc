#include <cstdlib>
#include <string>
#include <vector>

#include "agents/native/mirror/agent/actions.h"
#include "agents/native/mirror/agent/disk_command.h"
#include "agents/native/mirror/agent/handler.h"
#include "agents/native/mirror/agent/tunnel.h"
#include "agents/native/mirror/control/drbdadm.h"

int main(int argc, char** argv) {
  namespace mirror = systole::mirror;
  const std::vector<std::string> words(argv, argv + argc);
  if (argc > 2 && words[1] == "disk") return mirror::run_disk_command({argv + 2, argv + argc});
  if (argc > 3 && words[1] == "drbdadm")
    return mirror::run_drbdadm_command({argv + 2, argv + argc});
  if (argc == 3 && words[1] == "tunnel" && words[2] == "apply-all")
    return mirror::run_tunnel_command_for_all();
  if (argc == 4 && words[1] == "tunnel") return mirror::run_tunnel_command(words[2], words[3]);
  if (argc == 4 && words[1] == "ask") return mirror::run_question(words[2], words[3]);
  if (argc == 2 && words[1] == "fence-peer") {
    const char* resource = std::getenv("DRBD_RESOURCE");
    return mirror::run_handler(resource == nullptr ? "" : resource);
  }
  return systole::native::run_agent(mirror::agent(), argc, argv);
}
