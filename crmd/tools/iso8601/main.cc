#include "crmd/tools/iso8601/dates.h"
#include "lib/cli/tool.h"

int main(int argc, char** argv) {
  namespace tool = systole::policy::rule_tool;
  return systole::cli::run_tool(tool::kDatesProgram, tool::run_dates, argc, argv);
}
