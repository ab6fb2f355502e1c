systole_library(crmd_admin_cli_status
  SOURCES status.cc
  DEPS crmd_facts policy_render_view
)
