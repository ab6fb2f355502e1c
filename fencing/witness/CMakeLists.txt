# systole-guard, the daemon that talks to a witness.
systole_core_library(fencing_witness_core
  SOURCES core/guard.cc core/lease.cc core/memory.cc core/messages.cc core/observation.cc core/record.cc
          core/record_view.cc core/right_names.cc core/rights.cc
  DEPS lib_base lib_model
)

pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)
find_package(nlohmann_json 3.11 REQUIRED)
systole_library(fencing_witness
  SOURCES cib_follower.cc etcd.cc freezer.cc guard_daemon.cc guard_files.cc leased_addresses.cc peer_link.cc
          configuration.cc saved_routes.cc shared_link.cc
  DEPS agents_native_ip_claims agents_native_mirror_control fencing_configuration fencing_witness_core lib_client lib_cluster lib_corosync_conf lib_ocf lib_witness
  SYSTEM PkgConfig::CURL PkgConfig::GNUTLS nlohmann_json::nlohmann_json
)
systole_executable(systole_guard OUTPUT systole-guard
  SOURCES main.cc
  DEPS fencing_witness
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY}
)
