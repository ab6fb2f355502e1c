// systole-mirror MIRROR                      the watcher, which only the agent can start
// systole-mirror MIRROR stopped PRIMITIVE    publishes that the copy has stopped
//
// This is not a part of the agent's program, because loading the libraries for the CIB would take
// longer than all the rest of a promotion.

#include <cstdio>
#include <string>
#include <vector>

#include "agents/native/mirror/watcher/publisher.h"
#include "agents/native/mirror/watcher/watcher.h"

int main(int argc, char** argv) {
  namespace mirror = systole::mirror;
  const std::vector<std::string> words(argv, argv + argc);
  if (argc == 2 && mirror::is_mirror_name(words[1])) return mirror::run_watcher(words[1]);
  if (argc != 4 || words[2] != "stopped" || !mirror::is_mirror_name(words[1])) {
    std::fputs("systole-mirror: unknown arguments; only the mirror's agent runs this program\n",
               stderr);
    return 2;
  }
  const auto done =
      mirror::Publisher().publish(mirror::attributes_after_stop(words[1], words[3]), {}, {});
  if (!done) std::fprintf(stderr, "%s\n", done.error().message.c_str());
  return done ? 0 : 1;
}
