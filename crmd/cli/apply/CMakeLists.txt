systole_library(crmd_cli_apply
  SOURCES application.cc apply.cc commit.cc outcome.cc progress.cc
  DEPS crmd_cli_plan
)
