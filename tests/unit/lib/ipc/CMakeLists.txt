systole_executable(lib_ipc_sending_client
  OUTPUT systole-test-sending-client
  SOURCES sending_client.cc
  DEPS lib_ipc
)

systole_test(lib_ipc_test
  SOURCES
    compression_test.cc
    frame_test.cc
    parts_test.cc
    send_queue_test.cc
    server_test.cc
    strangers_test.cc
  DEPS lib_ipc
)
add_dependencies(lib_ipc_test lib_ipc_sending_client)
target_compile_definitions(lib_ipc_test
  PRIVATE SENDING_CLIENT="$<TARGET_FILE:lib_ipc_sending_client>")
