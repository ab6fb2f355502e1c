systole_library(crmd_admin_cli_mirror
  SOURCES
    comparison.cc
    convert.cc
    deletion.cc
    grow.cc
    link.cc
    owner_ids.cc
    mirror.cc
    repair.cc
    showing.cc
    verify.cc
  DEPS crmd_admin_mirrors
)
