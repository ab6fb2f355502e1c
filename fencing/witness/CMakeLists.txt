# The protocol with the witness and the peer, which agents/guard runs.
systole_core_library(fencing_witness_core
  SOURCES core/guard.cc core/identity.cc core/lease.cc core/memory.cc core/messages.cc core/observation.cc
          core/record.cc core/record_view.cc core/right_names.cc core/rights.cc
  DEPS lib_base lib_model
)

pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)
find_package(nlohmann_json 3.11 REQUIRED)
systole_library(fencing_witness
  SOURCES cib_follower.cc configuration.cc emergency_claim.cc etcd.cc guard_files.cc hand_over.cc peer_link.cc
          shared_link.cc
  DEPS fencing_configuration fencing_witness_core lib_client lib_cluster lib_corosync_conf lib_netlink lib_ocf lib_witness
  SYSTEM PkgConfig::CURL PkgConfig::GNUTLS nlohmann_json::nlohmann_json
)
