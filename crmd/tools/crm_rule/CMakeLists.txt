# crm_rule: whether a rule is in effect.
systole_library(crmd_rule
  SOURCES rule_check.cc rule_tool.cc
  DEPS crmd_tools_input policy_core lib_cli lib_xml lib_base
)

systole_executable(crm_rule
  OUTPUT crm_rule
  SOURCES main.cc
  DEPS crmd_rule
  INSTALL sbin COMBINED tools
)
