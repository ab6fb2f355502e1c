# systole mirror, and the mirrors of systole service add.
systole_library(crmd_cli_mirror
  SOURCES directory.cc disk.cc drbd.cc mirror.cc resource_file.cc setup.cc setup_steps.cc
  DEPS crmd_cli_apply crmd_cli_nodes crmd_cli_verbs
)
