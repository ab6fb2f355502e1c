# Target crmd_core_interlock: the ledger of claims, and the gate that every start must pass.
systole_core_library(crmd_core_interlock
  SOURCES
    claims.cc
    definitions.cc
    discovery.cc
    gate.cc
    ledger.cc
    members.cc
    rules.cc
    store.cc
  DEPS crmd_core_wire
)
