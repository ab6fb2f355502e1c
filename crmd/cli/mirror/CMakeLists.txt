# systole mirror, the mirrors of systole service add, and their start with only one copy.
systole_library(crmd_cli_mirror
  SOURCES
    configured.cc
    convert.cc
    directory.cc
    disk.cc
    drbd.cc
    ends.cc
    grow.cc
    lone_copy.cc
    mirror.cc
    repair.cc
    resource_file.cc
    setup.cc
    setup_steps.cc
    showing.cc
    verify.cc
  DEPS agents_native_mirror_control crmd_cli_apply crmd_cli_nodes crmd_cli_verbs policy_render_view
)
