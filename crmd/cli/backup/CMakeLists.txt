# The archive, which systole cluster destroy writes too.
systole_library(crmd_cli_backup_archive
  SOURCES archive.cc collect.cc
  DEPS crmd_cli_nodes crmd_cli_plan
)

# systole backup and systole restore.
systole_library(crmd_cli_backup
  SOURCES backup.cc restore.cc
  DEPS crmd_cli_apply crmd_cli_backup_archive crmd_cli_cluster crmd_cli_verbs
)
