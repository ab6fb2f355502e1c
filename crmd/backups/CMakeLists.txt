# The archive of systole backup, which systole cluster destroy writes too.
systole_library(crmd_backups
  SOURCES
    archive.cc
    collect.cc
  DEPS crmd_services
)
