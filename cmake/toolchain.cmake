# The language and the compilers. doc/decisions/0087-programs-bring-their-runtime.md has the reasons.

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
# The project has no modules, and the scan would turn off the unity build.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)

if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  set(gcc_version ${CMAKE_CXX_COMPILER_VERSION})
else()
  # Clang would take the C++ library of the distribution's GCC, which may be an older one than g++.
  execute_process(COMMAND g++ -dumpfullversion OUTPUT_VARIABLE gcc_version OUTPUT_STRIP_TRAILING_WHITESPACE
                  COMMAND_ERROR_IS_FATAL ANY)
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc OUTPUT_STRIP_TRAILING_WHITESPACE)
  cmake_path(GET libgcc PARENT_PATH gcc_folder)
  cmake_path(NORMAL_PATH gcc_folder)
  add_compile_options(--gcc-install-dir=${gcc_folder})
  add_link_options(--gcc-install-dir=${gcc_folder})
endif()
if(gcc_version VERSION_LESS 16)
  message(FATAL_ERROR "Systole needs GCC 16 or later, but this is GCC ${gcc_version}. See doc/admin/installing.md.")
endif()
