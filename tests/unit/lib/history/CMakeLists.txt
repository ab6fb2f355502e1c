systole_test(lib_history_test
  SOURCES incidents_test.cc secrets_test.cc storage_test.cc time_text_test.cc
  DEPS lib_history
)
