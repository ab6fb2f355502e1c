# What the commands and the dashboard know about a cluster.
systole_library(crmd_facts
  SOURCES failed_fencings.cc fence_routes.cc fencing_status.cc near_misses.cc
          node_names.cc sbd_settings.cc source.cc split_turns.cc setting_names.cc
          witness_reports.cc node_losses.cc quorum.cc restrictions.cc takeovers.cc
          contradictions.cc order_cycles.cc
  DEPS fencing_configuration fencing_core policy_view lib_cib_model lib_cli_command lib_client
       lib_corosync_conf lib_history lib_text crmd_health crmd_prediction
)
