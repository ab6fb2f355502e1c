#include "crmd/admin/fences/path_testing.h"

namespace systole::crmd::fence_test_command {

cli::Command command() {
  return {.name = "fence-test",
          .summary = "test whether fencing would work now, without fencing",
          .usage = "[NODE]",
          .max_arguments = 1,
          .options = {fences::kTestLive, fences::kTestFile, fences::kTestTimeout},
          .help = fences::kTestHelp,
          .run = [](cli::Call& call) { return fences::run_fence_test(call, call.arguments()); }};
}

}  // namespace systole::crmd::fence_test_command
