systole_test(crmd_rule_test SOURCES rule_tool_test.cc DEPS crmd_rule)
