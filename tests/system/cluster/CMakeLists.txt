# Programs that the cluster tests (run.py) run on their nodes.
systole_executable(cluster_group_probe
  OUTPUT cluster_group_probe
  SOURCES group_probe.cc
  DEPS lib_cluster
)
set_target_properties(cluster_group_probe PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
# For bench.py.
systole_executable(cluster_attribute_load
  OUTPUT cluster_attribute_load
  SOURCES attribute_load.cc
  DEPS lib_client
)
set_target_properties(cluster_attribute_load PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
