# The standard headers and GoogleTest are parsed once for a build instead of once for each unit.
#
#   systole_use_headers(TARGET standard_headers|less_optimized_headers|size_optimized_headers|test_headers)
#
# Like the unity build, this can hide a missing #include, so both are on or off together. The lint uses neither.

function(systole_precompile name)
  if(NOT CMAKE_UNITY_BUILD)
    return()
  endif()
  # CMake precompiles headers only for a target that has a source.
  add_library(${name} OBJECT ${CMAKE_SOURCE_DIR}/cmake/link_test.cc)
  set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL ON)
  list(TRANSFORM ARGN REPLACE "(.+)" "<\\1>")
  target_precompile_headers(${name} PRIVATE ${ARGN})
  # For each unit, ccache reads this checksum instead of the precompiled file, which has up to 120 MB.
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    set(file CMakeFiles/${name}.dir/cmake_pch.hxx.gch)
  else()
    set(file CMakeFiles/${name}.dir/cmake_pch.hxx.pch)
  endif()
  add_custom_command(OUTPUT ${file}.sum COMMAND ${CMAKE_COMMAND} -E sha1sum ${file} > ${file}.sum
                     DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/${file})
  add_custom_target(${name}_checksum DEPENDS ${file}.sum)
  add_dependencies(${name}_checksum ${name})
endfunction()

function(systole_use_headers name headers)
  if(TARGET ${headers})
    target_precompile_headers(${name} REUSE_FROM ${headers})
    add_dependencies(${name} ${headers}_checksum)
  endif()
endfunction()

# The compiler accepts precompiled headers only with the options that they were made with, and libqb asks for this one.
add_compile_options(-pthread)
if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # With a precompiled <string>, GCC finds overflows in branches of std::string that cannot be reached.
  add_compile_options(-Wno-error=array-bounds -Wno-error=stringop-overflow -Wno-error=stringop-overread
                      -Wno-error=restrict)
elseif(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL Clang)
  # Otherwise the precompiled headers hold the times of their inputs, and ccache cannot reuse them.
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
endif()
set(standard algorithm array chrono cstdint cstring deque expected filesystem fstream functional map memory optional set
             span sstream string string_view tuple unordered_map utility variant vector)
systole_precompile(standard_headers ${standard})
systole_precompile(less_optimized_headers ${standard})
systole_precompile(size_optimized_headers ${standard})
systole_precompile(test_headers ${standard} gmock/gmock.h gtest/gtest.h)
if(TARGET test_headers)
  target_compile_options(standard_headers PRIVATE ${without_exceptions})
  target_compile_options(less_optimized_headers PRIVATE -O0)
  target_compile_options(size_optimized_headers PRIVATE -Os ${without_exceptions})
  target_compile_options(test_headers PRIVATE -O0)
  target_link_libraries(test_headers PRIVATE GTest::gtest GTest::gmock)
endif()

# The project's own headers that most units of an area include.
# Clang also keeps the instantiated templates, and loads only what a unit uses. That saves a third of its time; GCC gains little.
if(TARGET test_headers AND CMAKE_CXX_COMPILER_ID STREQUAL Clang AND CMAKE_BUILD_TYPE MATCHES "^(Debug|Demo)$" AND NOT SYSTOLE_FUZZ)
  systole_precompile(controller_headers ${standard} crmd/core/membership/membership_state.h crmd/core/replication/change.h
                     crmd/core/replication/node_state.h crmd/core/wire/codec_fields.h crmd/core/wire/step.h lib/base/strings.h)
  systole_precompile(client_headers ${standard} crmd/admin/change/editing.h crmd/admin/change/outcome.h crmd/admin/change/preview.h
                     crmd/facts/source.h crmd/admin/machines/conf_rollout.h crmd/admin/machines/connector.h crmd/prediction/prediction.h
                     lib/base/strings.h lib/cli/command.h lib/ocf/agent.h lib/ocf/metadata.h lib/process/file.h nlohmann/json.hpp)
  systole_precompile(fencing_headers ${standard} fencing/core/watchdog.h lib/base/strings.h lib/xml/document.h)
  systole_precompile(history_headers ${standard} lib/base/strings.h lib/history/incidents.h lib/history/source.h
                     lib/xml/document.h)
  systole_precompile(tool_headers ${standard} lib/base/strings.h lib/cli/tool.h lib/client/cib_client.h)
  systole_precompile(policy_headers ${standard} lib/base/strings.h policy/plan.h policy/status/queries.h)
  target_include_directories(policy_headers PRIVATE ${CMAKE_SOURCE_DIR})
  foreach(area controller client fencing history tool)
    target_compile_options(${area}_headers PRIVATE -O0)
    target_include_directories(${area}_headers PRIVATE ${CMAKE_SOURCE_DIR})
  endforeach()
endif()

# Replaces the value of the variable `result` if the target belongs to an area with headers of its own.
function(systole_find_area_headers name folder result)
  if(NOT TARGET policy_headers)
    return()
  elseif(folder MATCHES "^(crmd/(core|shell)|tests/simulation)(/|$)" AND NOT name MATCHES "_(interlock|history)$")
    # The interlock must not see these headers, and the history has an Event of its own.
    set(${result} controller_headers PARENT_SCOPE)
  elseif(folder MATCHES "^crmd/(admin|dashboard|facts|prediction|what_if)(/|$)")
    set(${result} client_headers PARENT_SCOPE)
  elseif(folder MATCHES "^fencing/(core|shell)(/|$)")
    set(${result} fencing_headers PARENT_SCOPE)
  elseif(folder MATCHES "^(lib/history|crmd/recorder)(/|$)")
    set(${result} history_headers PARENT_SCOPE)
  elseif(folder MATCHES "^crmd/tools(/|$)")
    set(${result} tool_headers PARENT_SCOPE)
  elseif(folder MATCHES "^policy(/|$)")
    set(${result} policy_headers PARENT_SCOPE)
  endif()
endfunction()
