# What the CIB says about fencing. `systole check` reads it too.
systole_library(fencing_configuration
  SOURCES cib_reader.cc node_rule.cc standing.cc
  DEPS fencing_core lib_base lib_model lib_xml lib_cib
)

# The fencer daemon; its library is linked by tests.
systole_library(fencing_shell
  SOURCES
    agent_runner.cc
    codec.cc
    fence_test_codec.cc
    fence_test_service.cc
    fencer_daemon.cc
    key_watch.cc
    lone_cluster.cc
    metadata.cc
    permission.cc
    publisher.cc
    replies.cc
    request_reader.cc
    service_network.cc
    stonith_service.cc
    guard_watch.cc
  DEPS agents_native_ip_claims fencing_configuration fencing_fence_test fencing_core lib_base lib_model lib_xml lib_ipc lib_cluster lib_daemon lib_process lib_ocf lib_client lib_cib lib_netlink lib_text lib_corosync_conf lib_witness
)
systole_executable(pacemaker_fenced OUTPUT pacemaker-fenced
  SOURCES main.cc
  DEPS fencing_shell
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY} COMBINED daemons
)
