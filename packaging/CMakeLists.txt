install(FILES 60-systole.conf DESTINATION lib/sysctl.d)

# Man pages and completions are made of what the programs say about themselves (--help-all, metadata).
option(SYSTOLE_DOCUMENTATION "Install the manual, man pages and completions" OFF)
if(NOT SYSTOLE_DOCUMENTATION)
  return()
endif()

find_package(Python3 REQUIRED COMPONENTS Interpreter)
get_property(tools GLOBAL PROPERTY SYSTOLE_TOOLS)
set(files)
foreach(tool ${tools})
  list(APPEND files $<TARGET_FILE:${tool}>)
endforeach()
# Scripts say the same about themselves.
get_property(scripts GLOBAL PROPERTY SYSTOLE_SCRIPTS)
list(APPEND files ${scripts})
get_property(agents GLOBAL PROPERTY SYSTOLE_NATIVE_AGENTS)
set(agent_files)
foreach(agent ${agents})
  list(APPEND agent_files $<TARGET_FILE:${agent}>)
endforeach()
set(output ${CMAKE_CURRENT_BINARY_DIR}/documentation)
file(GLOB generator CONFIGURE_DEPENDS manual/*.py)
add_custom_command(
  OUTPUT ${output}/stamp
  COMMAND ${CMAKE_COMMAND} -E rm -rf ${output}
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/manual/generate.py
          --version ${PROJECT_VERSION} --output ${output} --emulator ${CMAKE_CROSSCOMPILING_EMULATOR}
          --daemon-directory ${CMAKE_INSTALL_PREFIX}/${SYSTOLE_DAEMON_DIRECTORY} --settings-directory ${SYSTOLE_SETTINGS_DIRECTORY}
          --daemons ${CMAKE_BINARY_DIR}/bin
          --fence-agents ${CMAKE_SOURCE_DIR}/fencing/agents
          --native-agents ${agent_files}
          --resource-agents ${CMAKE_SOURCE_DIR}/agents/ocf --tools ${files}
  COMMAND ${CMAKE_COMMAND} -E touch ${output}/stamp
  DEPENDS ${tools} ${agents} ${scripts} ${generator}
  COMMENT "Generating man pages and completions"
)
add_custom_target(documentation DEPENDS ${output}/stamp)
get_property(daemons GLOBAL PROPERTY SYSTOLE_DAEMONS)
add_dependencies(documentation ${tools} ${daemons})
add_dependencies(product documentation)
install(DIRECTORY ${output}/man ${output}/bash-completion DESTINATION share)
set(SYSTOLE_ZSH_DIRECTORY share/zsh/vendor-completions CACHE STRING "Where zsh finds completions, below the prefix")
install(FILES ${output}/zsh/_systole DESTINATION ${SYSTOLE_ZSH_DIRECTORY})

# The manual keeps the layout of the source tree, so that its relative links work.
install(FILES ../README.md ../CHANGELOG.md ../CONTRIBUTING.md DESTINATION share/doc/systole)
install(DIRECTORY ../doc DESTINATION share/doc/systole)
