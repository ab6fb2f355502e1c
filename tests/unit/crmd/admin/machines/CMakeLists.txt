set(SYSTOLE_TEST_BUILD release)

systole_test(crmd_admin_machines_test
  SOURCES
    cluster_commands_test.cc
    emergency_commands_test.cc
    fake_cluster.cc
    fake_programs.cc
    fake_site.cc
    fake_storage.cc
    fake_witness.cc
    fault_fixture.cc
    first_copy_test.cc
    mirror_link_test.cc
    service_commands_test.cc
    ssh_routes_test.cc
    witness_commands_test.cc
    fake_observer.cc
    sync_commands_test.cc
  DEPS crmd_admin_cli_apply crmd_admin_cli_backup crmd_admin_cli_cluster crmd_admin_cli_fence crmd_admin_cli_mirror crmd_admin_cli_service
       crmd_admin_cli_emergency crmd_admin_cli_sync crmd_simulate
)
systole_long_test(crmd_admin_machines_all_faults crmd_admin_machines_test "*Commands.*" 900)

add_test(NAME set_id COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/set_id_test.py)
set_tests_properties(set_id PROPERTIES LABELS "unit;release" TIMEOUT 300 SKIP_RETURN_CODE 77)
