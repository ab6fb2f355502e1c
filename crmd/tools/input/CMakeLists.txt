# How the policy tools come by a configuration, and what its schema says of it.
systole_library(crmd_tools_input
  SOURCES
    schema_check.cc
    source.cc
    stream.cc
  DEPS lib_cib lib_client lib_ipc lib_process_child lib_xml lib_base
)
systole_sources_with_exceptions(schema_check.cc)
