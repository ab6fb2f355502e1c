systole_library(crmd_cli_apply
  SOURCES apply.cc commit.cc outcome.cc progress.cc
  DEPS crmd_cli_plan
)

install(FILES ${CMAKE_SOURCE_DIR}/schemas/api/apply-1.schema.json DESTINATION share/systole/schemas)
