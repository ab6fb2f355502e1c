# The tickets of a CIB, which crm_mon shows too.
systole_library(crmd_tickets
  SOURCES crm_ticket/tickets.cc
  DEPS lib_model lib_xml policy_core
)

systole_library(crmd_schema_notice SOURCES schema_notice.cc DEPS lib_xml crmd_tools_input)

# The command-line tools: one library that tests link, and a main for each.
systole_library(crmd_tools
  SOURCES
    attrd_updater/attrd_updater.cc
    cib_connector.cc
    cibadmin/access_view.cc
    cibadmin/caller_reads.cc
    cibadmin/cibadmin.cc
    cibadmin/merged_write.cc
    cibadmin/options.cc
    cibsecret/cib_parameter.cc
    cibsecret/cibsecret.cc
    cibsecret/peers.cc
    cibsecret/secret_store.cc
    crm_attribute/attributes.cc
    crm_attribute/crm_attribute.cc
    crm_attribute/perform.cc
    crm_diff/crm_diff.cc
    crm_error/crm_error.cc
    crm_node/crm_node.cc
    crm_node/remove_node.cc
    crm_resource/affected.cc
    crm_resource/agent_action.cc
    crm_resource/agents.cc
    crm_resource/cleanup.cc
    crm_resource/configuration.cc
    crm_resource/constraints.cc
    crm_resource/context.cc
    crm_resource/crm_resource.cc
    crm_resource/digests.cc
    crm_resource/element_attribute.cc
    crm_resource/force.cc
    crm_resource/interruption.cc
    crm_resource/list_options.cc
    crm_resource/lists.cc
    crm_resource/options.cc
    crm_resource/parameters.cc
    crm_resource/pending.cc
    crm_resource/places.cc
    crm_resource/restart.cc
    crm_resource/settle.cc
    crm_resource/time_limit.cc
    crm_resource/why.cc
    crm_shadow/crm_shadow.cc
    crm_shadow/shadow_file.cc
    crm_ticket/change.cc
    crm_ticket/crm_ticket.cc
    crm_ticket/options.cc
    crm_ticket/ticket_xml.cc
    crmadmin/crmadmin.cc
    crmadmin/node_list.cc
    daemons_needed.cc
    local_node.cc
    node_lookup.cc
    option_listing.cc
    wrappers/attribute_tool.cc
    wrappers/crm_failcount.cc
    wrappers/crm_master.cc
    wrappers/crm_standby.cc
    xml_input.cc
    cibadmin/upgrade.cc
    crm_attribute/agent_values.cc
  DEPS lib_base lib_cib lib_cib_model lib_cli lib_client lib_ipc lib_merge lib_model lib_ocf lib_ocf_manual_action
       lib_process_child lib_xml
       crmd_schema_notice crmd_tickets policy_core policy_render
)

foreach(tool attrd_updater cibadmin cibsecret crm_attribute crm_diff crm_error
             crm_resource crm_shadow crm_ticket crmadmin)
  systole_executable(tool_${tool}
    OUTPUT ${tool}
    SOURCES ${tool}/main.cc
    DEPS crmd_tools
    INSTALL sbin COMBINED tools
  )
endforeach()

# It is in other packages than the rest, and a hard link cannot cross packages.
systole_executable(tool_crm_node OUTPUT crm_node SOURCES crm_node/main.cc DEPS crmd_tools INSTALL sbin)

# Special cases of crm_attribute, whose mains share a folder.
foreach(tool crm_failcount crm_master crm_standby)
  systole_executable(tool_${tool}
    OUTPUT ${tool}
    SOURCES wrappers/${tool}_main.cc
    DEPS crmd_tools
    INSTALL sbin COMBINED tools
  )
endforeach()

add_subdirectory(crm_report)
add_subdirectory(crm_rule)
add_subdirectory(crm_simulate)
add_subdirectory(crm_verify)
add_subdirectory(input)
add_subdirectory(iso8601)
add_subdirectory(monitor)
