systole_library(crmd_admin_cli_files
  SOURCES
    choices.cc
    files.cc
    followers.cc
    listing.cc
  DEPS crmd_admin_services
)
