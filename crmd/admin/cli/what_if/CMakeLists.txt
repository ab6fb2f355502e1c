systole_library(crmd_admin_cli_what_if
  SOURCES matrix_text.cc what_if.cc
  DEPS crmd_facts crmd_what_if
)
