# The library behind `systole agent test` and `systole agent new`.

# The scripts are compiled into the program, so that it needs no data files.
foreach(script cluster_tool plain promotable)
  set(path ${CMAKE_CURRENT_SOURCE_DIR}/scripts/${script}.sh)
  file(READ ${path} ${script}_text)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
endforeach()
configure_file(scripts.cc.in scripts.cc @ONLY)

find_package(nlohmann_json 3.11 REQUIRED)
systole_library(agents_tester
  SOURCES
    descendants.cc
    driver.cc
    fault_checks.cc
    lifecycle_checks.cc
    metadata_checks.cc
    new_agent.cc
    operation.cc
    parameter_checks.cc
    report.cc
    report_output.cc
    rules.cc
    session.cc
    target.cc
    tester.cc
    workspace.cc
    ${CMAKE_CURRENT_BINARY_DIR}/scripts.cc
  DEPS agents_executor_shell agents_executor_run_file lib_cli lib_ocf lib_process lib_daemon lib_xml
       lib_model lib_base
  SYSTEM nlohmann_json::nlohmann_json
)
