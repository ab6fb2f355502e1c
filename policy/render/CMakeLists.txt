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
find_package(nlohmann_json 3.11 REQUIRED)
systole_library(policy_render_view
  SOURCES
    view_json.cc
    view_messages.cc
    view_names.cc
    view_text.cc
  DEPS policy_view policy_render lib_cli lib_model lib_base
)
target_link_libraries(policy_render_view PRIVATE nlohmann_json::nlohmann_json)
