# The disks and the DRBD resources of mirrors.
systole_library(crmd_admin_mirrors
  SOURCES
    configured.cc
    contents.cc
    departure.cc
    directory.cc
    disk.cc
    drbd.cc
    ends.cc
    further_directories.cc
    generations.cc
    link.cc
    link_choice.cc
    lone_copy.cc
    objections.cc
    readdress.cc
    resource_file.cc
    setup.cc
    setup_steps.cc
    request.cc
  DEPS agents_native_mirror_control crmd_admin_change crmd_admin_machines
)
