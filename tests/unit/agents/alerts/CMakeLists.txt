add_test(NAME alert_agents COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/agents_test.py)
set_tests_properties(alert_agents PROPERTIES LABELS "unit" TIMEOUT 120)
