systole_test(fencing_core_test
  SOURCES
    action_result_test.cc
    cluster_test.cc
    device_test.cc
    fake_cluster.cc
    fencer_test.cc
    history_test.cc
    late_result_test.cc
    negotiation_test.cc
    plan_test.cc
    silence_test.cc
    split_test.cc
    topology_test.cc
    unfencing_test.cc
    watchdog_test.cc
    invariants_test.cc
    profile_test.cc
    real_devices_test.cc
    witness_test.cc
  DEPS fencing_core
)
systole_long_test(fencing_chaos fencing_core_test Chaos.* 900)
add_subdirectory(fence_test)
