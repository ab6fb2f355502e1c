configure_file(release.cc.in release.cc @ONLY)
configure_file(install_paths.cc.in install_paths.cc @ONLY)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/install_paths.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
systole_core_library(lib_base
  SOURCES
    check.cc
    errc.cc
    iso8601.cc
    calendar.cc
    duration.cc
    log.cc
    md5.cc
    natural_order.cc
    pattern.cc
    peer_protocol.cc
    score.cc
    strings.cc
    watchdog_timeout.cc
    xml_escape.cc
    printable.cc
    written_time.cc
    ${CMAKE_CURRENT_BINARY_DIR}/release.cc
    ${CMAKE_CURRENT_BINARY_DIR}/install_paths.cc
    hang_detector.cc
)
