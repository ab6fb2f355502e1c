# Compiled resource agents of the provider systole.

# systole_native_agent(TARGET AGENT name SOURCES ... [DEPS ...] [SYSTEM ...])
#
# Builds the agent into ocf/resource.d/systole/ of the build directory, so that ocf/ can serve as
# OCF_ROOT in tests. It is installed, and it gets a man page.
function(systole_native_agent name)
  cmake_parse_arguments(ARG "" "AGENT" "SOURCES;DEPS;SYSTEM" ${ARGN})
  systole_executable(${name} OUTPUT ${ARG_AGENT} SOURCES ${ARG_SOURCES}
                     DEPS ${ARG_DEPS} agents_native_common SYSTEM ${ARG_SYSTEM})
  set_target_properties(${name} PROPERTIES
                        RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/ocf/resource.d/systole)
  systole_install_program(${name} lib/ocf/resource.d/systole)
  set_property(GLOBAL APPEND PROPERTY SYSTOLE_NATIVE_AGENTS ${name})
endfunction()

add_subdirectory(common)
add_subdirectory(network)
add_subdirectory(filesystem)
add_subdirectory(ip)
add_subdirectory(lvs_realserver)
add_subdirectory(lvs)
add_subdirectory(health)
add_subdirectory(mirror)
