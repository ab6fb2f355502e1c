# Target crmd_core_replication: the CIB replica, the agreement on it, and its way to the disks.
systole_core_library(crmd_core_replication
  SOURCES
    agreement.cc
    agreement_state.cc
    alerts.cc
    ancestry.cc
    bootstrap.cc
    change.cc
    client_request.cc
    disk.cc
    durability.cc
    negotiation.cc
    node_names.cc
    node_state.cc
    permission.cc
    presence.cc
    recording.cc
    redundancy.cc
    silence.cc
    storage_notices.cc
    storage_state.cc
    takeover.cc
    usable_cib.cc
  DEPS crmd_core_wire
)
