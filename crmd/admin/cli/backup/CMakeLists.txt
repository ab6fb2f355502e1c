systole_library(crmd_admin_cli_backup
  SOURCES
    backup.cc
    restore.cc
  DEPS crmd_admin_backups
)
