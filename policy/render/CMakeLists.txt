systole_library(policy_render
  SOURCES
    brief.cc
    clone_text.cc
    failures.cc
    health.cc
    html_class.cc
    node_attributes.cc
    node_history.cc
    node_text.cc
    node_xml.cc
    options.cc
    resource_line.cc
    resource_text.cc
    resource_xml.cc
    summary_text.cc
    times.cc
    words.cc
  DEPS policy_core lib_cli
)

# The renderers of policy/view. They are a library of their own, so that the tools that print the
# lists above need not wait for the JSON library to compile.
systole_library(policy_render_view
  SOURCES
    service_messages.cc
    view_json.cc
    view_messages.cc
    view_names.cc
    view_text.cc
  DEPS policy_view policy_render lib_cli_command lib_model lib_base
)

# The text and the tree of policy/explain.
systole_library(policy_render_explain
  SOURCES explain/change_words.cc explain/choice_words.cc explain/explain_text.cc
          explain/explain_tree.cc explain/words.cc
  DEPS policy_explain policy_render
)
