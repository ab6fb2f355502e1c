# Whole clusters in virtual time: target simulation, program systole-sim.
systole_library(simulation
  SOURCES
    agents.cc
    cluster.cc
    cluster_changes.cc
    cluster_checks.cc
    cluster_faults.cc
    cluster_watchdogs.cc
    machine.cc
    network.cc
    remote_link.cc
    remote_machine.cc
    test_planner.cc
    votequorum.cc
  DEPS crmd_core lib_cib lib_cib_model policy_core
)
systole_executable(systole_sim
  OUTPUT systole-sim
  SOURCES main.cc
  DEPS simulation
)
systole_test(simulation_test
  SOURCES simulation_test.cc
  DEPS simulation
)
set_tests_properties(simulation_test PROPERTIES LABELS "simulation" TIMEOUT 600)
