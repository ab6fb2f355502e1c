# Programs that share most of their code are installed as hard links to one file, which runs the main() that its name selects.
# doc/decisions/0065-programs-share-files.md says which programs may share a file.
#
# In the build directory each program is still a file of its own, so a test builds only the program that it runs.

# Adds the executable `name`, and keeps its objects for the combined file. Its main() must take argc and argv.
function(systole_add_combinable_program name sources libraries)
  add_library(${name}_entry OBJECT ${sources})
  if(CMAKE_UNITY_BUILD)
    # GCC refuses the precompiled headers if this macro is defined before them.
    set_target_properties(${name}_entry PROPERTIES UNITY_BUILD_CODE_BEFORE_INCLUDE "#define main ${name}_entry")
  else()
    target_compile_definitions(${name}_entry PRIVATE main=${name}_entry)
  endif()
  target_include_directories(${name}_entry PRIVATE ${CMAKE_SOURCE_DIR})
  target_link_libraries(${name}_entry PRIVATE ${libraries})
  systole_optimize(${name}_entry)
  file(CONFIGURE OUTPUT ${name}_main.cc CONTENT
       "int @name@_entry(int argc, char** argv);\nint main(int argc, char** argv) { return @name@_entry(argc, argv); }\n")
  systole_add_program(${name} ${CMAKE_CURRENT_BINARY_DIR}/${name}_main.cc)
  target_link_libraries(${name} PRIVATE ${name}_entry)
endfunction()

# Links the programs that have named `group` after COMBINED, and installs them in `folder`. Call it after all of them are defined.
function(systole_install_combined group folder)
  get_property(members GLOBAL PROPERTY SYSTOLE_COMBINED_${group})
  if(NOT members)
    return()
  endif()
  set(name combined_${group})
  systole_add_program(${name} ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  target_link_libraries(${name} PRIVATE lib_process_combined_program)
  foreach(member ${members})
    get_target_property(file ${member} OUTPUT_NAME)
    get_target_property(libraries ${member} LINK_LIBRARIES)
    target_link_libraries(${name} PRIVATE ${libraries})
    list(APPEND files ${file})
    string(APPEND declarations "int ${member}_entry(int argc, char** argv);\n")
    string(APPEND rows "Program{\"${file}\", ${member}_entry}, ")
  endforeach()
  configure_file(${CMAKE_CURRENT_FUNCTION_LIST_DIR}/combined_main.cc.in ${name}.cc @ONLY)
  list(POP_FRONT files first)
  set_target_properties(${name} PROPERTIES OUTPUT_NAME ${first} RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/combined)
  add_dependencies(product ${name})
  install(TARGETS ${name} RUNTIME DESTINATION ${folder})
  set(installed "\${CMAKE_INSTALL_PREFIX}/${folder}")
  foreach(file ${files})
    install(CODE "file(CREATE_LINK \"\$ENV{DESTDIR}${installed}/${first}\" \"\$ENV{DESTDIR}${installed}/${file}\")
                  list(APPEND CMAKE_INSTALL_MANIFEST_FILES \"${installed}/${file}\")")
  endforeach()
endfunction()
