systole_test(crmd_observer_jobs_test
  SOURCES agreement_test.cc assignments_test.cc attribution_test.cc gate_text_test.cc
  DEPS crmd_observer_jobs
)
