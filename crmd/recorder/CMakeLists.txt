# The recorder: it writes the history and exchanges it with the other nodes.
systole_library(crmd_recorder
  SOURCES
    answers.cc
    catch_up.cc
    feed_client.cc
    ingestion.cc
    query_server.cc
    recorder.cc
    settings.cc
    storage.cc
  DEPS lib_history_store lib_ipc lib_daemon
)

systole_executable(crmd_recorder_main OUTPUT systole-recorder
  SOURCES main.cc
  DEPS crmd_recorder lib_client lib_cluster
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY} COMBINED daemons
)
