systole_library(crmd_admin_cli_fence
  SOURCES
    arrangement.cc
    delay.cc
    fence.cc
    help.cc
    ipmi.cc
    listing.cc
    manual.cc
    power.cc
    removal.cc
    request.cc
    sbd_setup.cc
    witness_removal.cc
    witness_request.cc
    witness_setup.cc
  DEPS crmd_admin_fences
)
