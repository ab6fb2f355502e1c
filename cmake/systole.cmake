# Targets of this project. Every folder is one target with declared dependencies:
#
#   systole_library(NAME SOURCES ... [DEPS ...] [SYSTEM ...])       adapter, shell or tool library
#   systole_core_library(NAME SOURCES ... [DEPS ...])               pure core: link-tested against DEPS alone
#   systole_executable(NAME OUTPUT FILE SOURCES ... [DEPS ...] [INSTALL DIR [COMBINED tools|daemons]])   see combined_programs.cmake
#   systole_test(NAME SOURCES ... [DEPS ...])                       GoogleTest program, registered with CTest
#   systole_test_program(NAME SOURCES ... [DEPS ...])               the same, for another test to run
#   systole_long_test(NAME PROGRAM FILTER TIMEOUT)                  tests of a program again, with all seeds of tests/unit/seeds.h
#
# Target names are the folder's path with underscores (lib_base, crmd_core).

set(CMAKE_CXX_VISIBILITY_PRESET hidden)
set(CMAKE_VISIBILITY_INLINES_HIDDEN ON)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # By default the compiler collects its garbage from 128 MiB on, which every unit reaches.
  set(compiler_heap "--param=ggc-min-heapsize=786432")
endif()
set(CMAKE_CXX_FLAGS_DEBUG "-Og -g1 -fno-omit-frame-pointer ${compiler_heap}")
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1 ${compiler_heap}")
set(CMAKE_CXX_FLAGS_DEMO "-O0 -g0 ${compiler_heap}")
if(NOT CMAKE_BUILD_TYPE MATCHES "^(Debug|Demo)$")
  set(SYSTOLE_SMALL_PROGRAMS ON)
  # Our functions fail with a Result. The code and the tables for exceptions would be about a fifth of a program.
  set(without_exceptions -fno-exceptions -fno-asynchronous-unwind-tables)
endif()

find_program(SYSTOLE_CCACHE ccache)
if(SYSTOLE_CCACHE)
  if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    # Clang's precompiled headers hold absolute paths, so checkouts must not share them. This mode also skips the preprocessor.
    set(cache_mode CCACHE_DEPEND=1)
  else()
    # ccache guesses the type from the file's name. For a script named c++, it would reuse no precompiled header.
    set(cache_mode CCACHE_COMPILERTYPE=gcc)
  endif()
  # Paths relative to the checkout, so that several checkouts share one cache.
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} ${cache_mode}
                                  CCACHE_NOHASHDIR=1 CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_PCH_EXTSUM=1
                                  ${SYSTOLE_CCACHE})
endif()
# The archiver writes the index itself. ranlib would write it again, and first load all linker plugins, which takes longer.
set(CMAKE_CXX_ARCHIVE_CREATE "<CMAKE_AR> qcs <TARGET> <LINK_FLAGS> <OBJECTS>")
set(CMAKE_CXX_ARCHIVE_APPEND "<CMAKE_AR> qs <TARGET> <LINK_FLAGS> <OBJECTS>")
set(CMAKE_CXX_ARCHIVE_FINISH "")
find_program(SYSTOLE_MOLD mold)
if(SYSTOLE_MOLD)
  # Debian 13's mold cannot read the script through which GCC 16 adds libatomic, and nothing here needs that library.
  add_link_options(-fuse-ld=mold $<$<CXX_COMPILER_ID:GNU>:-fno-link-libatomic>)
endif()

# Where the preset asks for it, the files of a folder are compiled together: headers are parsed and
# templates instantiated once for all, in well under half the time. Names in unnamed namespaces must
# therefore differ within a folder. This size is for the tests; systole_optimize() sets the product's.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 16)
if(CMAKE_UNITY_BUILD)
  # The compiler takes every file but the one it was called with for a header.
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endif()

# Only the compilers that the tests use are known to give no warnings; a newer one must not stop a user's build.
set(tested_compiler OFF)
if("${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^(GNU 16|Clang 22)[.]" AND
   CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  set(tested_compiler ON)
endif()
option(SYSTOLE_WERROR "A warning of the compiler is an error" ${tested_compiler})
add_compile_options(-Wall -Wextra $<$<BOOL:${SYSTOLE_WERROR}>:-Werror> -Wshadow -Wnon-virtual-dtor -Wimplicit-fallthrough
                    -ffile-prefix-map=${CMAKE_SOURCE_DIR}/=)
if(SYSTOLE_SANITIZE)
  # Without the checks that instrument every access through a pointer: a null one faults by itself,
  # AddressSanitizer knows the bounds, and they would cost a third of the time that a build takes.
  add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=all
                      -fno-sanitize=null,alignment,object-size,vptr)
  add_link_options(-fsanitize=address,undefined)
  # A call for each check compiles faster than the check itself.
  add_compile_options($<$<CXX_COMPILER_ID:Clang>:-fsanitize-address-outline-instrumentation>)
endif()

if(SYSTOLE_FUZZ)
  # Clang cannot unroll an instrumented loop, as a pragma in libstdc++ asks it to.
  add_compile_options(-fsanitize=fuzzer-no-link -Wno-pass-failed)
  add_link_options(-fsanitize=fuzzer-no-link)
endif()

find_package(PkgConfig REQUIRED)
pkg_check_modules(QB REQUIRED IMPORTED_TARGET libqb)
pkg_check_modules(COROSYNC REQUIRED IMPORTED_TARGET libcpg libquorum libcmap libcfg libvotequorum)
pkg_check_modules(LIBXML2 REQUIRED IMPORTED_TARGET libxml-2.0)
pkg_check_modules(SYSTEMD REQUIRED IMPORTED_TARGET libsystemd)
pkg_check_modules(GNUTLS REQUIRED IMPORTED_TARGET gnutls)
find_package(GTest REQUIRED)
find_package(Threads REQUIRED)

include(cmake/combined_programs.cmake)
include(cmake/precompiled_headers.cmake)

# Everything that `cmake --install` copies, without the tests.
add_custom_target(product)

if(SYSTOLE_SANITIZE)
  add_library(optimized_strings OBJECT cmake/optimized_strings.cc)
  # The code is the standard library's, in which GCC finds overflows that cannot happen.
  target_compile_options(optimized_strings PRIVATE -O2 -w)
endif()

# To save time, `./dev test` does not build the whole product a second time with sanitizers. The tests of the commands, the
# dashboard and the predictions, and the scheduler's property tests, run in the release build. The long tests repeat them with
# sanitizers. A folder with such tests sets SYSTOLE_TEST_BUILD to "release", and gives each add_test the label "release".
# While the variable is empty, programs belong to neither of the following targets; the long tests still compile them.
set(SYSTOLE_TEST_BUILD sanitizer)
add_custom_target(release_tests)
add_custom_target(sanitizer_tests)
add_dependencies(release_tests product)
add_dependencies(sanitizer_tests schemas)

function(systole_build_for_tests name)
  if(SYSTOLE_TEST_BUILD)
    add_dependencies(${SYSTOLE_TEST_BUILD}_tests ${name})
  endif()
endfunction()

# Links the optimized strings first. With sanitizers, that makes the slowest tests a quarter faster.
function(systole_add_program name)
  add_executable(${name} $<$<TARGET_EXISTS:optimized_strings>:$<TARGET_OBJECTS:optimized_strings>> ${ARGN})
  if(SYSTOLE_SMALL_PROGRAMS)
    target_link_options(${name} PRIVATE -Wl,--gc-sections)
  endif()
  set(tests ${CMAKE_SOURCE_DIR}/tests)
  cmake_path(IS_PREFIX tests ${CMAKE_CURRENT_SOURCE_DIR} is_test)
  # The nodes may have an older C++ library than the compiler's. Loading it also takes longer than an action of a small agent.
  if(NOT SYSTOLE_SANITIZE AND NOT is_test)
    target_link_options(${name} PRIVATE -static-libstdc++ -static-libgcc)
  endif()
endfunction()

# Optimizes a target less, or for size, if its speed does not matter.
function(systole_optimize name)
  # A failover, a plan and a query spend their time in these. The others mostly wait for other processes or machines.
  string(JOIN "|" busy "crmd/core" "lib/(base|cib|cib_model|cluster|ipc|model|xml)" policy tests)
  # Several programs use only a part of these, and the linker can drop only whole sections.
  string(JOIN "|" partly_used "^lib/" "^agents/(executor/shell|native/(common|lvs|network))$" "^crmd/(facts|prediction|tools)$"
              "^fencing/core$" "^policy/(explain|render|view)$")
  # The tests spend their time in these. With -O0, the others compile in half the time.
  set(busy_in_tests "^(lib/(base|cib|cib_model|model|xml)|policy)(/|$)")
  file(RELATIVE_PATH folder ${CMAKE_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  if(NOT folder MATCHES "^tests(/|$)")
    set_target_properties(${name} PROPERTIES UNITY_BUILD_BATCH_SIZE 32)
  endif()
  if(SYSTOLE_SMALL_PROGRAMS AND folder MATCHES "${partly_used}")
    target_compile_options(${name} PRIVATE -ffunction-sections -fdata-sections)
  endif()
  if(SYSTOLE_SMALL_PROGRAMS AND NOT folder MATCHES "^(${busy})(/|$)")
    target_compile_options(${name} PRIVATE -Os)
    set(headers size_optimized_headers)
  elseif(CMAKE_BUILD_TYPE STREQUAL Debug AND NOT SYSTOLE_FUZZ AND NOT folder MATCHES "${busy_in_tests}")
    target_compile_options(${name} PRIVATE -O0)
    set(headers less_optimized_headers)
  else()
    set(headers standard_headers)
  endif()
  target_compile_options(${name} PRIVATE ${without_exceptions})
  systole_find_area_headers(${name} ${folder} headers)
  systole_use_headers(${name} ${headers})
endfunction()

# Names the sources of this folder that catch or throw an exception of a library. A template of that library may do so for them.
# An exception cannot pass through a function of another source.
function(systole_sources_with_exceptions)
  if(without_exceptions)
    set_source_files_properties(${ARGN} PROPERTIES COMPILE_OPTIONS -fexceptions SKIP_UNITY_BUILD_INCLUSION ON
                                                   SKIP_PRECOMPILE_HEADERS ON)
  endif()
endfunction()

function(systole_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;DEPS;SYSTEM" ${ARGN})
  add_library(${name} STATIC ${ARG_SOURCES})
  target_include_directories(${name} PUBLIC ${CMAKE_SOURCE_DIR})
  target_link_libraries(${name} PUBLIC ${ARG_DEPS} ${ARG_SYSTEM})
  systole_optimize(${name})
endfunction()

# The link test takes every object of the core and resolves it against the declared
# dependencies alone, so that an undeclared one fails the build and not a reviewer's eye.
function(systole_core_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;DEPS" ${ARGN})
  systole_library(${name} SOURCES ${ARG_SOURCES} DEPS ${ARG_DEPS})
  add_executable(${name}_link_test ${CMAKE_SOURCE_DIR}/cmake/link_test.cc)
  target_link_libraries(${name}_link_test PRIVATE -Wl,--whole-archive ${name} -Wl,--no-whole-archive
                                                  -Wl,--no-undefined)
  systole_build_for_tests(${name}_link_test)
  add_test(NAME ${name}_link_test COMMAND ${name}_link_test)
  set_tests_properties(${name}_link_test PROPERTIES LABELS "unit")
  set_property(GLOBAL APPEND PROPERTY SYSTOLE_CORES ${name})
endfunction()

# Makes a program part of the product, unless SYSTOLE_PROGRAMS leaves it out. A third argument names its combined file.
function(systole_install_program name folder)
  get_target_property(file ${name} OUTPUT_NAME)
  if(NOT SYSTOLE_PROGRAMS OR file MATCHES "^(${SYSTOLE_PROGRAMS})$")
    if(ARGN)
      set_property(GLOBAL APPEND PROPERTY SYSTOLE_COMBINED_${ARGN} ${name})
    else()
      install(TARGETS ${name} RUNTIME DESTINATION ${folder})
    endif()
    add_dependencies(product ${name})
  endif()
endfunction()

function(systole_executable name)
  cmake_parse_arguments(ARG "" "OUTPUT;INSTALL;COMBINED" "SOURCES;DEPS;SYSTEM" ${ARGN})
  if(ARG_COMBINED)
    systole_add_combinable_program(${name} "${ARG_SOURCES}" "${ARG_DEPS};${ARG_SYSTEM}")
  else()
    systole_add_program(${name} ${ARG_SOURCES})
    target_include_directories(${name} PRIVATE ${CMAKE_SOURCE_DIR})
    systole_optimize(${name})
  endif()
  target_link_libraries(${name} PRIVATE ${ARG_DEPS} ${ARG_SYSTEM})
  set_target_properties(${name} PROPERTIES OUTPUT_NAME ${ARG_OUTPUT}
                                           RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
  string(FIND ${CMAKE_CURRENT_SOURCE_DIR}/ ${CMAKE_SOURCE_DIR}/tests/ position)
  if(position EQUAL 0)
    systole_build_for_tests(${name})
  endif()
  if(ARG_INSTALL)
    systole_install_program(${name} ${ARG_INSTALL} ${ARG_COMBINED})
    # What has a man page of its own: tools by their help, daemons by their metadata.
    if(ARG_INSTALL STREQUAL sbin)
      set_property(GLOBAL APPEND PROPERTY SYSTOLE_TOOLS ${name})
    else()
      set_property(GLOBAL APPEND PROPERTY SYSTOLE_DAEMONS ${name})
    endif()
  endif()
endfunction()

function(systole_test_program name)
  cmake_parse_arguments(ARG "" "" "SOURCES;DEPS;SYSTEM" ${ARGN})
  systole_add_program(${name} ${ARG_SOURCES})
  target_include_directories(${name} PRIVATE ${CMAKE_SOURCE_DIR})
  target_compile_definitions(${name} PRIVATE SYSTOLE_SOURCE_DIR="${CMAKE_SOURCE_DIR}"
                                             SYSTOLE_BINARY_DIR="${CMAKE_BINARY_DIR}")
  target_link_libraries(${name} PRIVATE ${ARG_DEPS} ${ARG_SYSTEM} GTest::gtest GTest::gmock
                                        GTest::gtest_main)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  # Tests are compiled often and run once: with sanitizers this halves the time they take to build.
  target_compile_options(${name} PRIVATE -O0)
  systole_use_headers(${name} test_headers)
  systole_build_for_tests(${name})
endfunction()

function(systole_test name)
  systole_test_program(${name} ${ARGN})
  add_test(NAME ${name} COMMAND ${name} WORKING_DIRECTORY ${CMAKE_BINARY_DIR})
  set_tests_properties(${name} PROPERTIES LABELS "unit" TIMEOUT 300)
  if(SYSTOLE_TEST_BUILD STREQUAL release)
    set_property(TEST ${name} APPEND PROPERTY LABELS release)
  endif()
endfunction()

function(systole_long_test name program filter timeout)
  add_test(NAME ${name} COMMAND ${program} --gtest_filter=${filter})
  set_tests_properties(${name} PROPERTIES LABELS "long" TIMEOUT ${timeout} ENVIRONMENT SYSTOLE_ALL_SEEDS=1)
endfunction()
