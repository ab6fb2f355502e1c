systole_library(crmd_cli_claims SOURCES claims.cc DEPS crmd_cli_fence crmd_facts lib_client)
