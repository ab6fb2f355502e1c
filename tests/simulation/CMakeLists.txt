# Whole clusters in virtual time: target simulation, program systole-sim.

# The parts of the shells that do no input or output of their own. Their libraries would bring in
# Corosync, libqb and GnuTLS.
systole_library(simulation_shell_parts
  SOURCES
    ${CMAKE_SOURCE_DIR}/crmd/facts/fence_routes.cc
    ${CMAKE_SOURCE_DIR}/crmd/facts/split_turns.cc
    ${CMAKE_SOURCE_DIR}/crmd/facts/witness_reports.cc
    ${CMAKE_SOURCE_DIR}/crmd/shell/adapters/group_views.cc
    ${CMAKE_SOURCE_DIR}/crmd/shell/adapters/plan_calculation.cc
    ${CMAKE_SOURCE_DIR}/crmd/shell/history/event_maker.cc
    ${CMAKE_SOURCE_DIR}/crmd/shell/storage/stamp_file.cc
    ${CMAKE_SOURCE_DIR}/fencing/shell/cib_reader.cc
    ${CMAKE_SOURCE_DIR}/fencing/shell/codec.cc
    ${CMAKE_SOURCE_DIR}/fencing/shell/node_rule.cc
    ${CMAKE_SOURCE_DIR}/fencing/shell/standing.cc
    ${CMAKE_SOURCE_DIR}/lib/cluster/cluster.cc
    ${CMAKE_SOURCE_DIR}/lib/cluster/fragments.cc
  DEPS crmd_core crmd_shell_history fencing_core lib_cib lib_cib_store policy_core policy_view
)
systole_library(simulation_witness_parts
  SOURCES
    ${CMAKE_SOURCE_DIR}/agents/executor/shell/hold.cc
    ${CMAKE_SOURCE_DIR}/agents/native/mirror/watcher/cluster_reader.cc
    ${CMAKE_SOURCE_DIR}/agents/native/mirror/watcher/fencing_facts.cc
    ${CMAKE_SOURCE_DIR}/fencing/witness/configuration.cc
  DEPS agents_executor_core agents_native_mirror_core fencing_witness_core lib_witness simulation_shell_parts
)
systole_library(simulation
  SOURCES
    blueprint.cc
    blueprint_dimensions.cc
    blueprint_xml.cc
    cib_facts.cc
    disk.cc
    file_system.cc
    group_link.cc
    network.cc
    process.cc
    votequorum.cc
    world.cc

    controller_clients.cc
    controller_daemon.cc
    controller_history.cc
    executor_daemon.cc
    fencer_daemon.cc
    guest.cc
    installation.cc
    late_results.cc
    machine.cc
    recorders.cc
    remote_link.cc
    remote_machine.cc

    administrator.cc
    administrator_checks.cc
    administrator_dimensions.cc
    audit.cc
    audit_healed.cc
    audit_orders.cc
    audit_permissions.cc
    fencing_checks.cc
    group_checks.cc
    history_checks.cc
    liveness.cc
    node_changes.cc
    saboteur.cc
    saboteur_dimensions.cc
    service_truth.cc
    services.cc
    skipped_plans.cc
    split_trial.cc

    hostile_planner.cc
    blueprint_services.cc
    constant_fault.cc
    device_rack.cc
    device_trial.cc
    cluster.cc
    system_calls.cc

    witness/drbd.cc
    witness/etcd.cc
    witness/guard_daemon.cc
    witness/layout.cc
    witness/mirror_agent.cc
    witness/node.cc
    witness/pair.cc
    witness/room.cc
    witness/stories.cc
    witness/trial.cc
    witness/troubles.cc
  DEPS simulation_shell_parts simulation_witness_parts agents_executor_core lib_cib_model lib_history policy_core
)
target_compile_definitions(simulation PRIVATE SYSTOLE_BINARY_DIR="${CMAKE_BINARY_DIR}")
add_dependencies(simulation schemas)
set_source_files_properties(history_checks.cc service_truth.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# The storage code runs unchanged on a simulated file system; see system_calls.cc.
foreach(call access close fsync link mkstemp open read rename stat unlink write)
  target_link_options(simulation INTERFACE LINKER:--wrap=${call})
endforeach()
systole_executable(systole_sim
  OUTPUT systole-sim
  SOURCES main.cc
  DEPS simulation
)
# A run spends a quarter of its time in the allocator of the C library, so a faster one is used where
# it is installed. The sanitizers bring their own.
find_library(SYSTOLE_TCMALLOC libtcmalloc_minimal.so.4)
if(SYSTOLE_TCMALLOC AND NOT SYSTOLE_SANITIZE)
  target_link_libraries(systole_sim PRIVATE -Wl,--no-as-needed ${SYSTOLE_TCMALLOC})
endif()
systole_test(simulation_test
  SOURCES regression_test.cc simulation_test.cc
  DEPS simulation
)
# The default run simulates a few clusters and a few seeds that once failed. The long tests add the other such seeds,
# and the tests of the simulator's checks.
set_tests_properties(simulation_test PROPERTIES LABELS "simulation" TIMEOUT 1200 COST 200
                     ENVIRONMENT "GTEST_FILTER=Simulation.*:QuickRegression.*")
systole_long_test(simulation_regressions simulation_test -Simulation.*:QuickRegression.* 600)
