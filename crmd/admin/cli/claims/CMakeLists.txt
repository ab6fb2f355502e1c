systole_library(crmd_admin_cli_claims
  SOURCES
    claims.cc
  DEPS crmd_admin_fences
)
