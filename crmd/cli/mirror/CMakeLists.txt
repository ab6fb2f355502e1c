systole_library(crmd_cli_mirror
  SOURCES
    convert.cc
    grow.cc
    mirror.cc
    repair.cc
    showing.cc
    verify.cc
  DEPS crmd_mirrors
)
