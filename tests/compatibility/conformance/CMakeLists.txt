# What others judge by: Debian's Pacemaker where it is installed, and the corpus where it is there.
systole_test(schema_oracle_test
  SOURCES
    schema_oracle_test.cc
    schema_samples.cc
  DEPS lib_cib lib_xml lib_base
)
add_dependencies(schema_oracle_test schemas)
target_compile_definitions(schema_oracle_test
                           PRIVATE SYSTOLE_CORPUS="${corpus}/xml")

systole_test(cibadmin_oracle_test
  SOURCES
    access_oracle_test.cc
    debian_cibadmin.cc
    upgrade_oracle_test.cc
  DEPS lib_cib lib_xml lib_base
)

# Tests of the scheduler corpus are always registered. Without the corpus, CTest lists them as skipped.
set(gtest_skipped "\\[  SKIPPED \\]")
set_tests_properties(schema_oracle_test PROPERTIES ENVIRONMENT "GTEST_FILTER=-*.AgreesOnTheCorpus")
add_test(NAME schema_oracle_corpus COMMAND schema_oracle_test --gtest_filter=*.AgreesOnTheCorpus)
set_tests_properties(schema_oracle_corpus
                     PROPERTIES LABELS "unit" TIMEOUT 300 SKIP_REGULAR_EXPRESSION "${gtest_skipped}")

add_test(NAME reasons_conformance COMMAND reasons_test --gtest_filter=CorpusReasons.*)
set_tests_properties(reasons_conformance PROPERTIES SKIP_REGULAR_EXPRESSION "${gtest_skipped}")

add_test(NAME scheduler_conformance
         COMMAND sh -c [[[ -e "$0" ] || { echo "skipped: $0 does not exist"; exit 77; }; exec "$0" "$@"]]
                 "${corpus}/../tools/check-scheduler" --simulate $<TARGET_FILE:crm_simulate>)

# The script runs with Debian's Python, which has the jsonschema module.
set(check_status ${CMAKE_CURRENT_SOURCE_DIR}/status_schema_test.py $<TARGET_FILE:systole>
                 ${CMAKE_SOURCE_DIR}/schemas/api/status-1.schema.json)
add_test(NAME status_schema_corpus COMMAND ${check_status} "${corpus}/xml")
add_test(NAME status_schema_scenarios COMMAND ${check_status} ${CMAKE_SOURCE_DIR}/tests/policy/scenarios)

set_tests_properties(scheduler_conformance status_schema_corpus PROPERTIES SKIP_RETURN_CODE 77)
set_tests_properties(reasons_conformance scheduler_conformance status_schema_corpus status_schema_scenarios
                     PROPERTIES LABELS "conformance")
