#include "crmd/tools/crm_rule/rule_tool.h"
#include "lib/cli/tool.h"

int main(int argc, char** argv) {
  namespace tool = systole::policy::rule_tool;
  return systole::cli::run_tool(tool::kRuleProgram, tool::run_rule, argc, argv);
}
