# iso8601: parses and prints dates and durations.
systole_library(crmd_iso8601
  SOURCES dates.cc duration_text.cc
  DEPS lib_cli lib_base
)

systole_executable(iso8601
  OUTPUT iso8601
  SOURCES main.cc
  DEPS crmd_iso8601
  INSTALL sbin COMBINED tools
)
