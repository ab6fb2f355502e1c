# Sub-folders of tests/, lowest first.
add_subdirectory(unit)
add_subdirectory(simulation)
add_subdirectory(scenarios)
add_subdirectory(properties)
add_subdirectory(conformance)
add_subdirectory(bench)
add_subdirectory(fuzz)
add_subdirectory(cluster)
add_subdirectory(tools)
add_subdirectory(import_command)

# The first line of the changelog gives the Debian packages their version.
add_test(NAME package_version COMMAND head -n 1 ${CMAKE_SOURCE_DIR}/packaging/debian/changelog)
string(REPLACE "." "[.]" version_pattern ${PROJECT_VERSION})
set_tests_properties(package_version PROPERTIES LABELS "unit"
                     PASS_REGULAR_EXPRESSION "^systole [(]${version_pattern}[)]")

add_test(NAME glibc_symbols COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/lint/glibc_symbols.py ${CMAKE_BINARY_DIR})
set_tests_properties(glibc_symbols PROPERTIES LABELS "conformance")
