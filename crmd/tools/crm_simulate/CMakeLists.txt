# crm_simulate: plans for a CIB, and what carrying them out would do.
systole_library(crmd_simulate
  SOURCES
    cluster_copy.cc
    dot.cc
    execution_report.cc
    injection.cc
    messages.cc
    options.cc
    profile.cc
    score_report.cc
    settings.cc
    simulate.cc
    status_report.cc
    summary_report.cc
    transition_run.cc
  DEPS crmd_prediction crmd_tools_input policy_verify policy_core policy_render lib_cib lib_cib_model lib_cli lib_xml lib_base
)

# Sanitizers have their own operator new.
if(NOT SYSTOLE_SANITIZE)
  set(populated_new populated_new.cc)
endif()
systole_executable(crm_simulate
  OUTPUT crm_simulate
  SOURCES main.cc ${populated_new}
  DEPS crmd_simulate lib_cli lib_xml
  INSTALL sbin COMBINED tools
)
systole_sources_with_exceptions(populated_new.cc)
