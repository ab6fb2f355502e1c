# Tests of policy.
systole_test(policy_test
  SOURCES
    cluster.cc
    digest/digest_test.cc
    ordering/order_closure_test.cc
    ordering/propagation_test.cc
    placement/placement_test.cc
    graph/action_writer_test.cc
    graph/ties_test.cc
    rules/rules_test.cc
    status/copies_test.cc
    status/launchers_test.cc
    status/replicas_test.cc
    status/history_keys_test.cc
    status/node_identity_test.cc
    status/operations_test.cc
    status/options_test.cc
    status/score_tables_test.cc
  DEPS policy_core lib_cib_model
)
add_subdirectory(verify)
systole_test(policy_explain_test
  SOURCES
    cluster.cc
    explain/change_test.cc
    explain/explained.cc
    explain/explanation_test.cc
    explain/waits_test.cc
  DEPS policy_explain policy_core lib_cib_model
)
systole_test(policy_view_test
  SOURCES
    cluster.cc
    render/view_render_test.cc
    view/agent_reports_test.cc
    view/view_test.cc
  DEPS crmd_health policy_render_view policy_view policy_core lib_cib_model
)
