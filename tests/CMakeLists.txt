# The scheduler corpus is not part of the repository. The tests that need it are skipped without it.
set(SYSTOLE_CORPUS "" CACHE PATH "Folder of the scheduler corpus; the default is in the environment")
if(NOT SYSTOLE_CORPUS)
  set_property(CACHE SYSTOLE_CORPUS PROPERTY VALUE "$ENV{SYSTOLE_CORPUS}")
endif()
set(corpus "${SYSTOLE_CORPUS}")
if(NOT corpus)
  set(corpus "${CMAKE_BINARY_DIR}/no-corpus")
endif()

# Sub-folders of tests/, lowest first.
add_subdirectory(unit)
add_subdirectory(simulation)
add_subdirectory(policy/scenarios)
add_subdirectory(policy/properties)
add_subdirectory(compatibility/conformance)
add_subdirectory(bench)
add_subdirectory(fuzz)
add_subdirectory(system/cluster)
add_subdirectory(compatibility/tools)
add_subdirectory(compatibility/import_command)

# The first line of the changelog gives the Debian packages their version.
add_test(NAME package_version COMMAND head -n 1 ${CMAKE_SOURCE_DIR}/packaging/debian/changelog)
string(REPLACE "." "[.]" version_pattern ${PROJECT_VERSION})
set_tests_properties(package_version PROPERTIES LABELS "unit"
                     PASS_REGULAR_EXPRESSION "^systole [(]${version_pattern}[)]")

add_test(NAME glibc_symbols COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/lint/glibc_symbols.py ${CMAKE_BINARY_DIR})
set_tests_properties(glibc_symbols PROPERTIES LABELS "conformance")

add_test(NAME mutant_patches COMMAND python3 -B -m unittest tests.simulation.mutants.test_patches
         WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
set_tests_properties(mutant_patches PROPERTIES LABELS "unit")

# The judges of the long tests, and the simulated fence devices.
add_test(NAME bench_days COMMAND python3 -B -m tests.faults.outcome_test WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
add_test(NAME bench_days_mirror COMMAND python3 -B -m tests.faults.mirror.outcome_test WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
add_test(NAME bench_standby COMMAND python3 -B -m tests.system.standby.verdicts_test WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
add_test(NAME soak_year COMMAND python3 -B -m tests.system.soak.year.verdict_test WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
add_test(NAME soak_leaks COMMAND python3 -B -m tests.system.soak.leaks_test WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
add_test(NAME fence_devices COMMAND python3 -B -m tests.harness.devices.test_agents WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties(bench_days bench_days_mirror bench_standby soak_year soak_leaks fence_devices
                     PROPERTIES LABELS "unit;release" TIMEOUT 300)
