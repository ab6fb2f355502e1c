# The observer: it learns what each service uses, and compares the standbys with that.
systole_core_library(crmd_observer_core
  SOURCES
    core/account_comparison.cc
    core/accounts.cc
    core/comparison.cc
    core/exchange.cc
    core/memory.cc
    core/paths.cc
    core/profile.cc
    core/report_filter.cc
    core/serving_node.cc
  DEPS lib_base lib_model
)

# What the commands need to ask it.
systole_library(crmd_observer_request
  SOURCES configuration.cc request.cc
  DEPS crmd_observer_core lib_cib lib_netlink lib_ocf
)

systole_library(crmd_observer
  SOURCES
    cluster_view.cc
    memory_store.cc
    node/contents.cc
    node/disk.cc
    node/file_watch.cc
    node/host_name.cc
    node/open_events.cc
    node/owners.cc
    node/packages.cc
    node/queries.cc
    node/docker.cc
    node/file_collector.cc
    node/libvirt.cc
    node/processes.cc
    node/serving_side.cc
    node/standby_side.cc
    node/survey.cc
    observer.cc
  DEPS agents_native_mirror_control crmd_observer_request crmd_admin_machines_unit fencing_configuration lib_client lib_cluster lib_mounts lib_remote
)

systole_executable(crmd_observer_main OUTPUT systole-observer
  SOURCES main.cc
  DEPS crmd_observer
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY} COMBINED daemons
)
