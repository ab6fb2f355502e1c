# systole plan, and everything that systole apply shares with it.
systole_library(crmd_cli_plan
  SOURCES
    children.cc
    cluster_parts.cc
    crmsh.cc
    difference.cc
    downtime.cc
    editing.cc
    masked_values.cc
    operations.cc
    options.cc
    own_actions.cc
    patch_file.cc
    pitfalls.cc
    placement.cc
    plan.cc
    preview.cc
    preview_output.cc
    proposal.cc
    revert.cc
    undo.cc
    agent_verdicts.cc
    recorded_values.cc
  DEPS crmd_facts crmd_prediction policy_core policy_render_view policy_verify policy_view
       lib_cib_store lib_history lib_ocf lib_process_child
)
