#include "lib/cli/command.h"

namespace systole::crmd::dashboard_command {

/// The server is a program of its own, so that the other commands do not load its libraries.
cli::Command command() {
  return {.name = "dashboard",
          .summary = "serve a status page, a JSON API and Prometheus metrics",
          .helper = "systole-dashboard"};
}

}  // namespace systole::crmd::dashboard_command
