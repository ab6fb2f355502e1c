systole_library(crmd_admin_cli_mirror
  SOURCES
    convert.cc
    grow.cc
    mirror.cc
    repair.cc
    showing.cc
    verify.cc
  DEPS crmd_admin_mirrors
)
