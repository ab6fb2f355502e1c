systole_library(crmd_cli_backup
  SOURCES
    backup.cc
    restore.cc
  DEPS crmd_backups
)
