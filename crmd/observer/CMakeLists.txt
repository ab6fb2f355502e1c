# The observer: the daemon that watches the services, repeats the survey, and publishes its findings.
systole_core_library(crmd_observer_core
  SOURCES core/exchange.cc core/report_filter.cc
  DEPS crmd_survey_core
)

systole_library(crmd_observer_view
  SOURCES cluster_view.cc node_condition.cc
  DEPS crmd_survey fencing_configuration lib_client lib_cluster
)

add_subdirectory(jobs)
add_subdirectory(follow)

systole_library(crmd_observer
  SOURCES file_watch.cc observer.cc open_events.cc unit_keeper.cc
  DEPS crmd_observer_core crmd_observer_follow crmd_observer_jobs crmd_observer_view crmd_survey_conditions
)

systole_executable(crmd_observer_main OUTPUT systole-observer
  SOURCES main.cc
  DEPS crmd_observer
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY} COMBINED daemons
)
systole_sources_with_exceptions(file_watch.cc)
