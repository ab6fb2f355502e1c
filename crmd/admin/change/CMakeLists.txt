# Proposals, plans and commits of the configuration.
systole_library(crmd_admin_change
  SOURCES
    agent_verdicts.cc
    application.cc
    assignment.cc
    cluster_parts.cc
    commit.cc
    crm_resource.cc
    crmsh.cc
    difference.cc
    downtime.cc
    editing.cc
    failed_migrations.cc
    maintenance.cc
    masked_values.cc
    operations.cc
    options.cc
    outcome.cc
    own_actions.cc
    ownership.cc
    patch_file.cc
    pitfalls.cc
    placement.cc
    preview.cc
    preview_output.cc
    progress.cc
    proposal.cc
    recorded_values.cc
    revert.cc
    subject.cc
    temporary.cc
    witness_consent.cc
  DEPS crmd_admin_machines policy_core policy_render_view policy_verify policy_view
       lib_cib_store lib_history lib_merge lib_ocf lib_process_child
)
