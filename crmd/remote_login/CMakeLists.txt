# The small program that asks PAM about a user on another machine.
find_library(PAM_LIBRARY pam REQUIRED)
systole_executable(crmd_remote_login
  OUTPUT systole-remote-login
  SOURCES main.cc
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY}
)
target_link_libraries(crmd_remote_login PRIVATE ${PAM_LIBRARY})
