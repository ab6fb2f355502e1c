# Compares whole folders and the accounts of people, and lets changes follow to the other nodes.
systole_core_library(crmd_observer_follow_core
  SOURCES core/findings.cc core/peers.cc core/recorder.cc core/replica.cc core/scope.cc core/service_settings.cc
          core/tables.cc core/transfer.cc core/verdict.cc core/version.cc
  DEPS crmd_observer_jobs_core crmd_survey_core
)

systole_library(crmd_observer_follow
  SOURCES channel.cc command_socket.cc commands.cc files.cc follower.cc installer.cc node_tree.cc node_words.cc store.cc
          stored_ledger.cc
  DEPS crmd_observer_follow_core crmd_observer_view lib_history_store
)

install(FILES machine-files DESTINATION share/systole)
