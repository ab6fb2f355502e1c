# ocf:systole:mirror. One program is the agent and DRBD's handler (agent/). Another is the daemon that they ask (watcher/).

systole_core_library(agents_native_mirror_core
  SOURCES
    core/copy.cc
    core/window_rule.cc
    core/peer_message.cc
    core/repairs.cc
    core/resync_pace.cc
    core/stall.cc
    core/tuning.cc
    core/upkeep.cc
    core/write_watch.cc
    core/link_check.cc
    core/journal_mark.cc
    core/sealed_contents.cc
    core/verification.cc
    core/witness_rule.cc
    core/rollback.cc
    core/write_count.cc
    core/disk_choice.cc
    core/disk_label.cc
    core/driver.cc
  DEPS lib_base lib_model
)

# How the agent reaches the watcher. `systole` uses the names and paths.
systole_library(agents_native_mirror_control
  SOURCES control/channel.cc control/settings.cc control/disk_facts.cc control/resource_text.cc
          control/resource_syntax.cc control/private_text.cc control/tunnel_file.cc
  DEPS agents_native_common agents_native_mirror_core
)

# DRBD's programs and its file in /proc.
systole_library(agents_native_mirror_tools
  SOURCES control/drbd_tools.cc control/drbdadm.cc control/run_lock.cc
  DEPS agents_native_mirror_control lib_process_child
)

# The machine's block devices, and what it remembers about them.
systole_library(agents_native_mirror_disk
  SOURCES disk/block_devices.cc disk/discards.cc disk/journal.cc disk/memory.cc
  DEPS agents_native_mirror_tools lib_process_child lib_witness
)

systole_library(agents_native_mirror_watcher
  SOURCES
    watcher/cluster_reader.cc
    watcher/event_feed.cc
    watcher/fencing_facts.cc
    watcher/journal_follower.cc
    watcher/link_probe.cc
    watcher/log_lines.cc
    watcher/publisher.cc
    watcher/storage_probe.cc
    watcher/tuner.cc
    watcher/tuning_run.cc
    watcher/tunnel_follower.cc
    watcher/watcher.cc
    watcher/write_probe.cc
    watcher/count_exchange.cc
    watcher/disk_follower.cc
  DEPS agents_native_mirror_disk agents_native_mirror_tools fencing_configuration lib_client lib_daemon lib_mounts lib_process
       lib_corosync_conf lib_netlink lib_witness agents_native_ping
)
systole_executable(systole_mirror OUTPUT systole-mirror
  SOURCES watcher/main.cc
  DEPS agents_native_mirror_watcher
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY}
)

systole_native_agent(agents_native_mirror AGENT mirror
  SOURCES agent/actions.cc agent/disk_command.cc agent/handler.cc agent/own_disk.cc agent/watcher_process.cc main.cc
          agent/package_upgrade.cc agent/tunnel.cc
  DEPS agents_native_mirror_disk agents_native_mirror_tools
)
