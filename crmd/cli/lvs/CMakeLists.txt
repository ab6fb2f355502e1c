# systole lvs. It shares the parameter reader and the checker's protocol with the agent.
systole_library(crmd_cli_lvs
  SOURCES
    listing.cc
    lvs.cc
    resources.cc
  DEPS agents_native_lvs_control lib_cib lib_cli lib_client lib_netlink
)
find_package(nlohmann_json 3.11 REQUIRED)
target_link_libraries(crmd_cli_lvs PRIVATE nlohmann_json::nlohmann_json)
