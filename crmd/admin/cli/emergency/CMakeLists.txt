systole_library(crmd_admin_cli_emergency
  SOURCES emergency.cc evidence.cc local_tools.cc members.cc steps.cc survey.cc
  DEPS agents_native_ping crmd_admin_fences lib_ocf_manual_action lib_witness
)
