systole_library(crmd_cli_claims
  SOURCES
    claims.cc
  DEPS crmd_fences
)
