systole_library(crmd_monitor
  SOURCES
    bans.cc
    external_agent.cc
    feed.cc
    fencing.cc
    follow.cc
    interactive.cc
    lists.cc
    live.cc
    operation_news.cc
    options.cc
    node_sections.cc
    page.cc
    sections.cc
    snapshot.cc
    storage.cc
    summary.cc
    terminal.cc
    tickets.cc
  DEPS crmd_schema_notice crmd_tickets policy_render policy_core lib_cib_model lib_client lib_process lib_cli
    lib_cli_fence_history lib_xml
)

systole_executable(crm_mon OUTPUT crm_mon SOURCES main.cc DEPS crmd_monitor INSTALL sbin COMBINED tools)
