#include "agents/native/lvs/agent/actions.h"
#include "agents/native/lvs/director/director.h"

int main(int argc, char** argv) {
  if (argc == 2 && argv[0] == systole::lvs::kCheckerProgram) {
    return systole::lvs::run_checker(argv[1]);
  }
  return systole::native::run_agent(systole::lvs::agent(), argc, argv);
}
