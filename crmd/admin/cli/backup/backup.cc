#include "crmd/admin/backups/collect.h"

namespace systole::crmd::backup_command {
namespace {

constexpr std::string_view kBackupHelp =
    "Writes one archive that only its owner may read. It has the configuration, the secrets, the\n"
    "keys, the settings of Corosync, sbd and DRBD, your own agents, and the paths of 'systole\n"
    "sync'. It does not have the data of your services. 'systole restore' reads it.\n"
    "\n"
    "Example:\n"
    "  Make a backup, and then copy it to another machine:\n"
    "    systole backup /root/cluster.tar.gz\n"
    "\n"
    "Exit status: 0 the backup is written. Failures have codes from 64 up: 64 incorrect usage, 77\n"
    "permission denied, 105 a file does not exist.";

base::Result<int> run_backup(cli::Call& call) {
  if (call.arguments().empty() || call.arguments().front().empty()) {
    return {base::Errc::kUsage, "name the file for the backup"};
  }
  const auto source = facts::choose_source(call);
  if (source && !source->is_local()) {
    return {base::Errc::kUsage,
            "CIB_file, CIB_shadow or CIB_port is set, but this command reads real machines"};
  }
  auto cluster = source ? machines::RunningCluster::open(call) : source.error();
  if (!cluster) return cluster.error();
  machines::Runner runner(call);
  if (auto made = backups::make_backup(*cluster, call.arguments().front(), runner); !made)
    return made.error();
  runner.note_change();
  return runner.finish();
}

}  // namespace

cli::Command command() {
  return {.name = "backup",
          .summary = "save the configuration, the keys and the settings in one file",
          .usage = "FILE",
          .max_arguments = 1,
          .options = {machines::kSshUser},
          .help = kBackupHelp,
          .run = run_backup};
}

}  // namespace systole::crmd::backup_command
