#include "agents/tester/tester.h"

#include <unistd.h>

#include <fstream>
#include <memory>
#include <string>
#include <utility>

#include "agents/tester/checks.h"
#include "agents/tester/driver.h"
#include "agents/tester/session.h"

namespace systole::tester {
namespace {

/// Looks for the executor's listening socket, without connecting to it.
bool cluster_runs_here() {
  std::ifstream sockets("/proc/net/unix");
  for (std::string line; std::getline(sockets, line);) {
    if (line.find(" @lrmd") != std::string::npos) return true;
  }
  return false;
}

void warn_about_machine(Session& session) {
  if (geteuid() != 0) {
    session.notice("the cluster runs agents as root, but this test does not run as root");
  }
  if (cluster_runs_here()) {
    session.notice(
        "a cluster is running on this node. The tester cannot see a service on another node; do "
        "not test with the address or the disk of a resource that the cluster manages");
  }
}

/// Returns whether all checks have run.
base::Result<bool> run_checks(Session& session) {
  if (!check_metadata(session)) return false;
  if (const base::Result<void> given = check_given_parameters(session); !given) {
    return given.error();
  }
  warn_about_machine(session);
  return check_validation(session) && check_initial_state(session) && check_lifecycle(session) &&
         check_faults(session);
}

}  // namespace

base::Result<Report> test_agent(const Settings& settings, const Listener& listener) {
  const base::Result<std::unique_ptr<Driver>> driver = Driver::create(settings);
  if (!driver) return driver.error();
  Session session(settings, listener, **driver);
  const base::Result<bool> complete = run_checks(session);
  session.clean_up();
  if (!complete) return complete.error();
  Report& report = session.report();
  if (!*complete && report.ending == Ending::kCompleted) report.ending = Ending::kAborted;
  if ((*driver)->interrupted()) report.ending = Ending::kInterrupted;
  return std::move(report);
}

}  // namespace systole::tester
