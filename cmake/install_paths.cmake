# The paths that differ between distributions. The defaults are Debian's; packaging/rpm/systole.spec sets those of upstream's RPMs.
# Clients such as pcs and crmsh call the daemons by their full paths, so the values must match the distribution's Pacemaker.
set(SYSTOLE_DAEMON_DIRECTORY "lib/pacemaker" CACHE STRING "Folder of the daemons, relative to the installation prefix")
set(SYSTOLE_SETTINGS_DIRECTORY "/etc/default" CACHE STRING "Folder of the environment files of pacemaker.service and sbd")

# Programs find each other and share/systole relative to their own path, which is two folders below the prefix.
if(NOT SYSTOLE_DAEMON_DIRECTORY MATCHES "^[^/.][^/]*/[^/.][^/]*$")
  message(FATAL_ERROR "SYSTOLE_DAEMON_DIRECTORY is '${SYSTOLE_DAEMON_DIRECTORY}'; it must name two folders, as libexec/pacemaker does")
endif()
if(NOT IS_ABSOLUTE "${SYSTOLE_SETTINGS_DIRECTORY}")
  message(FATAL_ERROR "SYSTOLE_SETTINGS_DIRECTORY is '${SYSTOLE_SETTINGS_DIRECTORY}'; it must be an absolute path")
endif()
