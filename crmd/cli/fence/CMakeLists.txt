systole_library(crmd_cli_fence
  SOURCES arrangement.cc levels.cc manual.cc node_fencer.cc
          delay.cc devices.cc fence.cc ipmi.cc power.cc profiles.cc race.cc request.cc sbd_setup.cc
  DEPS crmd_cli_apply crmd_cli_fence_test crmd_cli_mirror crmd_cli_nodes
)
