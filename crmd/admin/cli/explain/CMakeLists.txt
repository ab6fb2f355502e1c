systole_library(crmd_admin_cli_explain
  SOURCES explain.cc
  DEPS crmd_facts policy_render_explain policy_render_view
)
