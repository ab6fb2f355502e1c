# The archive of systole backup, which systole cluster destroy writes too.
systole_library(crmd_admin_backups
  SOURCES
    archive.cc
    collect.cc
    present_witness.cc
  DEPS crmd_admin_services
)
