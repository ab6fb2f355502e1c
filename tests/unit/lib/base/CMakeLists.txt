systole_test(lib_base_test
  SOURCES
    calendar_test.cc
    check_test.cc
    duration_test.cc
    errc_test.cc
    iso8601_test.cc
    md5_test.cc
    natural_order_test.cc
    pattern_test.cc
    peer_protocol_test.cc
    result_test.cc
    score_test.cc
    strings_test.cc
    watchdog_timeout_test.cc
    xml_escape_test.cc
  DEPS lib_base
)
