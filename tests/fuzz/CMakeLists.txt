# Fuzzers: every parser of what others send. With SYSTOLE_FUZZ (clang, `./dev fuzz`) each is a
# libFuzzer program in fuzz/ of the build folder. One that is SEEDED also runs without clang, as a
# test over its seeds and fixed mutations of them.
if(SYSTOLE_FUZZ)
  add_custom_target(fuzzers)
endif()

# Knows the fuzzer's functions as ones that may be missing.
set_source_files_properties(smoke_main.cc seed_corpus.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# systole_fuzzer(NAME [SEEDED [RUNS N]] SOURCES ... [DEPS ...])
function(systole_fuzzer name)
  cmake_parse_arguments(ARG "SEEDED" "RUNS" "SOURCES;DEPS" ${ARGN})
  if(SYSTOLE_FUZZ)
    add_executable(${name} ${ARG_SOURCES} seed_corpus.cc)
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/fuzz)
    add_dependencies(fuzzers ${name})
  elseif(ARG_SEEDED)
    systole_add_program(${name} ${ARG_SOURCES} smoke_main.cc)
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
    systole_optimize(${name})
    systole_build_for_tests(${name})
    set(runs)
    if(ARG_RUNS)
      set(runs --runs ${ARG_RUNS})
    endif()
    add_test(NAME ${name} COMMAND ${name} ${runs})
    set_tests_properties(${name} PROPERTIES LABELS "unit" TIMEOUT 300)
  else()
    return()
  endif()
  target_include_directories(${name} PRIVATE ${CMAKE_SOURCE_DIR})
  target_link_libraries(${name} PRIVATE ${ARG_DEPS})
endfunction()

systole_fuzzer(xml_fuzz SEEDED SOURCES xml_fuzz.cc DEPS lib_xml)
systole_fuzzer(cib_requests_fuzz SEEDED SOURCES cib_requests_fuzz.cc DEPS lib_cib)
systole_fuzzer(cib_patchset_fuzz SEEDED SOURCES cib_patchset_fuzz.cc DEPS lib_cib)
systole_fuzzer(cib_rewrite_fuzz SEEDED SOURCES cib_rewrite_fuzz.cc DEPS lib_cib)
systole_fuzzer(ipc_frame_fuzz SOURCES ipc_frame_fuzz.cc DEPS lib_ipc)
systole_fuzzer(ipc_parts_fuzz SOURCES ipc_parts_fuzz.cc DEPS lib_ipc)
systole_fuzzer(remote_frame_fuzz SEEDED SOURCES remote_frame_fuzz.cc DEPS lib_remote crmd_shell)
# Each input costs a TLS handshake: fewer runs.
systole_fuzzer(remote_listener_fuzz SEEDED RUNS 500 SOURCES remote_listener_fuzz.cc DEPS agents_remote)
systole_fuzzer(cpg_fragment_fuzz SOURCES cpg_fragment_fuzz.cc DEPS lib_cluster)
systole_fuzzer(supervisor_request_fuzz SOURCES supervisor_request_fuzz.cc DEPS crmd_supervisor)
systole_fuzzer(agent_output_fuzz SOURCES agent_output_fuzz.cc DEPS lib_ocf)
systole_fuzzer(executor_record_fuzz SOURCES executor_record_fuzz.cc DEPS agents_executor_shell)
systole_fuzzer(witness_fuzz SOURCES witness_fuzz.cc DEPS fencing_witness)
systole_fuzzer(booth_fuzz SOURCES booth_fuzz.cc DEPS crmd_admin_cli_check_rules)
systole_fuzzer(tickler_fuzz SOURCES tickler_fuzz.cc DEPS agents_native_ip_claims crmd_tickler_core)
systole_fuzzer(following_fuzz SOURCES following_fuzz.cc ../unit/crmd/observer/follow/world.cc DEPS crmd_observer_follow_core)
systole_fuzzer(jobs_fuzz SOURCES jobs_fuzz.cc DEPS crmd_observer_jobs_core)
systole_fuzzer(masking_fuzz SOURCES masking_fuzz.cc DEPS lib_text)
systole_fuzzer(node_reports_fuzz SOURCES node_reports_fuzz.cc DEPS agents_native_health crmd_admin_mirrors crmd_survey_conditions)
systole_fuzzer(mirror_fuzz SOURCES mirror_fuzz.cc DEPS agents_native_mirror_control)
systole_fuzzer(fence_faults_fuzz SOURCES fence_faults_fuzz.cc DEPS fencing_core)
systole_fuzzer(services_file_fuzz SOURCES services_file_fuzz.cc DEPS crmd_admin_services)
# A plan takes longer than a parser's answer: fewer runs.
systole_fuzzer(cib_plan_fuzz SEEDED RUNS 1500
  SOURCES cib_plan_fuzz.cc cib_mutator.cc
  DEPS properties_generator policy_core lib_cib_model lib_xml
)

add_library(import_fuzz OBJECT import_fuzz.cc)
target_link_libraries(import_fuzz PUBLIC lib_import)
foreach(format haresources ldirectord keepalived lvs_cf)
  systole_fuzzer(import_${format}_fuzz SEEDED RUNS 1000
    SOURCES $<TARGET_OBJECTS:import_fuzz>
    DEPS lib_import
  )
endforeach()
