# The cron jobs and timers of services.
systole_core_library(crmd_observer_jobs_core
  SOURCES core/agreement.cc core/attribution.cc core/due_times.cc core/gate_text.cc core/job_files.cc core/ledger.cc
  DEPS crmd_survey_core
)

systole_library(crmd_observer_jobs
  SOURCES assignments.cc gate_server.cc job_state.cc job_survey.cc jobs.cc
  DEPS crmd_observer_jobs_core crmd_survey lib_client lib_cluster
)

systole_executable(crmd_observer_job_gate OUTPUT systole-job
  SOURCES gate.cc
  DEPS crmd_observer_jobs_core lib_process
)
# Users' crontabs name this path, so it is the same on all systems.
systole_install_program(crmd_observer_job_gate lib/systole)
