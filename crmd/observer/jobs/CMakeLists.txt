# The cron jobs and timers of services.
systole_core_library(crmd_observer_jobs_core
  SOURCES core/gate_text.cc core/job_files.cc
  DEPS crmd_survey_core
)

systole_library(crmd_observer_jobs
  SOURCES jobs.cc
  DEPS crmd_observer_jobs_core lib_client lib_cluster
)
