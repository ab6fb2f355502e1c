cmake_minimum_required(VERSION 3.25)
project(systole VERSION 0.3.0 LANGUAGES C CXX)

option(SYSTOLE_SANITIZE "AddressSanitizer and UndefinedBehaviorSanitizer in everything built" OFF)
option(SYSTOLE_FUZZ "Build the libFuzzer targets (needs clang)" OFF)

include(cmake/install_paths.cmake)
include(cmake/systole.cmake)
enable_testing()

add_subdirectory(lib)
add_subdirectory(policy)
add_subdirectory(crmd)
add_subdirectory(agents)
add_subdirectory(fencing)
add_subdirectory(schemas)
add_subdirectory(packaging)
add_subdirectory(tests)
