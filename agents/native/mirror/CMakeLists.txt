# ocf:systole:mirror. One program is the agent and DRBD's handler (agent/), and the daemon that they ask (watcher/).

systole_core_library(agents_native_mirror_core
  SOURCES
    core/copy.cc
    core/drbd_state.cc
    core/mark.cc
    core/peer_message.cc
    core/repairs.cc
    core/stall.cc
    core/verification.cc
    core/write_rule.cc
  DEPS lib_base lib_model
)

# How the agent reaches the watcher. `systole` uses the names and paths.
systole_library(agents_native_mirror_control
  SOURCES control/channel.cc control/settings.cc
  DEPS agents_native_common agents_native_mirror_core
)

systole_library(agents_native_mirror_watcher
  SOURCES
    watcher/cluster_reader.cc
    watcher/drbd_tools.cc
    watcher/event_feed.cc
    watcher/fencing_facts.cc
    watcher/log_lines.cc
    watcher/publisher.cc
    watcher/storage_probe.cc
    watcher/watcher.cc
    watcher/witness_access.cc
  DEPS agents_native_mirror_control fencing_configuration lib_client lib_daemon lib_mounts lib_process lib_witness
)

systole_native_agent(agents_native_mirror AGENT mirror
  SOURCES agent/actions.cc agent/handler.cc main.cc
  DEPS agents_native_mirror_watcher
)
