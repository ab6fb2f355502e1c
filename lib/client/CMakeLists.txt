pkg_check_modules(ZLIB REQUIRED IMPORTED_TARGET zlib)
find_package(BZip2 REQUIRED)

systole_library(lib_client
  SOURCES
    attribute_client.cc
    cib_client.cc
    cib_file.cc
    cib_message.cc
    cib_watcher.cc
    conditional_patch.cc
    control_message.cc
    controller_client.cc
    executor_client.cc
    executor_connection.cc
    executor_message.cc
    fence_test_message.cc
    fencer_client.cc
    fencer_connection.cc
    fencer_message.cc
    live_cib.cc
    password_prompt.cc
    remote_cib.cc
    supervisor_client.cc
    file_input.cc
    claims_client.cc
  DEPS lib_base lib_model lib_xml lib_cib lib_cib_store lib_daemon lib_ipc lib_ocf lib_remote
  SYSTEM PkgConfig::ZLIB BZip2::BZip2
)
