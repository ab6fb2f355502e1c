# systole: one program, a verb for each question. A verb is a row of the table in command.cc.
systole_library(crmd_cli_input
  SOURCES input.cc timed_input.cc
  DEPS crmd_tools_input lib_history_store lib_cib lib_cib_model lib_client lib_cli lib_xml lib_base
)

systole_library(crmd_cli
  SOURCES
    command.cc
    explain/change_words.cc
    explain/choice_words.cc
    explain/explain.cc
    explain/explain_text.cc
    explain/explain_tree.cc
    explain/words.cc
    status/status.cc
  DEPS policy_explain policy_core policy_render policy_render_view policy_view
       crmd_cli_input
)

foreach(command history plan apply what_if check fence_test dashboard agent lvs import)
  add_subdirectory(${command})
  target_link_libraries(crmd_cli PUBLIC crmd_cli_${command})
endforeach()

systole_executable(systole
  OUTPUT systole
  SOURCES main.cc
  DEPS crmd_cli
  INSTALL sbin
)
