# The standard headers and GoogleTest are parsed once for a build instead of once for each unit.
#
#   systole_use_headers(TARGET standard_headers|less_optimized_headers|test_headers)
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
endfunction()

function(systole_use_headers name headers)
  if(TARGET ${headers})
    target_precompile_headers(${name} REUSE_FROM ${headers})
  endif()
endfunction()

# The compiler accepts precompiled headers only with the options that they were made with, and libqb asks for this one.
add_compile_options(-pthread)
if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # With a precompiled <string>, GCC 12 finds overflows in branches of std::string that cannot be reached.
  add_compile_options(-Wno-error=array-bounds -Wno-error=stringop-overflow -Wno-error=stringop-overread
                      -Wno-error=restrict)
elseif(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL Clang)
  # Otherwise the precompiled headers hold the times of their inputs, and ccache cannot reuse them.
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
endif()
set(standard algorithm array chrono cstdint cstring deque filesystem fstream functional map memory optional set span
             sstream string string_view tuple unordered_map utility variant vector)
systole_precompile(standard_headers ${standard})
systole_precompile(less_optimized_headers ${standard})
systole_precompile(test_headers ${standard} gmock/gmock.h gtest/gtest.h)
if(TARGET test_headers)
  target_compile_options(less_optimized_headers PRIVATE ${less_optimized})
  target_compile_options(test_headers PRIVATE -O0)
  target_link_libraries(test_headers PRIVATE GTest::gtest GTest::gmock)
endif()
