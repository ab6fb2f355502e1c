# crm_verify: reports what policy/verify finds in a configuration.
systole_library(crmd_verify
  SOURCES verify.cc
  DEPS crmd_tools_input policy_verify policy_render policy_core lib_cib_model lib_cli lib_xml lib_base
)

systole_executable(crm_verify
  OUTPUT crm_verify
  SOURCES main.cc
  DEPS crmd_verify
  INSTALL sbin COMBINED tools
)
