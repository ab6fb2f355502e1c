// ocf:systole:filesystem: a mount that moves between nodes.
#include <array>
#include <string_view>

#include "agents/native/common/agent.h"
#include "agents/native/filesystem/actions.h"
#include "agents/native/filesystem/config.h"
#include "agents/native/filesystem/mount_point.h"

int main(int argc, char** argv) {
  using systole::native::Action;
  namespace fs = systole::native::filesystem;
  if (argc > 2 && std::string_view(argv[1]) == "mount-point")
    return fs::run_mount_point_command({argv + 2, argv + argc});
  constexpr std::array kActions = {
      Action{"start", fs::start, "60s"}, Action{"stop", fs::stop, "60s"},
      Action{"monitor", fs::monitor, "40s", "20s", "0"}, Action{"reload-agent", fs::validate},
      Action{"validate-all", fs::validate}};
  return systole::native::run_agent(
      {"filesystem", "Mounts a file system",
       "Mounts a block device, a network file system or a directory. Start refuses a DRBD device "
       "that is not primary and an ext4 file system whose multiple mount protection (MMP) shows "
       "another user. Stop ends the processes that use the mount, and removes "
       "the other mounts of a disk in all namespaces. With OCF_CHECK_LEVEL=10 the "
       "monitor also reads from the storage, and with 20 it writes a file.",
       fs::parameters(), kActions},
      argc, argv);
}
