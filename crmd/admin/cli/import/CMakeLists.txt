systole_library(crmd_admin_cli_import
  SOURCES import.cc output_folder.cc
  DEPS lib_cli_command lib_client lib_import lib_process_child
)
