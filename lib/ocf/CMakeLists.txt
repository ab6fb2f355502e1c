# Agents: their names and places, environment, answers and metadata.
systole_library(lib_ocf
  SOURCES
    agent.cc
    answer.cc
    environment.cc
    fence_parameters.cc
    metadata.cc
    metadata_source.cc
    secrets.cc
    service_metadata.cc
    stonith_plugin.cc
    unit_name.cc
  DEPS lib_base lib_model lib_xml lib_process lib_ocf_init_script
)
# For the tools that run an agent themselves.
systole_library(lib_ocf_manual_action SOURCES manual_action.cc DEPS lib_ocf)
# For small programs.
systole_library(lib_ocf_init_script SOURCES init_script.cc DEPS lib_process_child)
