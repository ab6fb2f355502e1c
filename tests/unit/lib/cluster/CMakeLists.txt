systole_test(lib_cluster_test
  SOURCES
    cluster_test.cc
    fragments_test.cc
  DEPS lib_cluster lib_cluster_statistics
)

# Replaces the functions of Corosync's libraries, so it is a program of its own.
systole_test(lib_cluster_settings_test
  SOURCES
    fake_corosync.cc
    settings_test.cc
  DEPS lib_cluster
)

# Needs Corosync, so the cluster tests run it.
systole_test_program(lib_cluster_corosync_test
  SOURCES
    corosync_test.cc
  DEPS lib_cluster
)
set_target_properties(lib_cluster_corosync_test PROPERTIES EXCLUDE_FROM_ALL ON)
