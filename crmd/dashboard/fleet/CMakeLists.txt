pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)

systole_library(crmd_dashboard_fleet
  SOURCES fleet.cc fleet_file.cc member_client.cc summary.cc
  DEPS crmd_dashboard_http
  SYSTEM PkgConfig::CURL
)
