#pragma once

#include <sys/types.h>

#include <set>
#include <string>
#include <vector>

namespace systole::tester {

struct Descendant {
  pid_t pid = 0;
  std::string name{};
  /// It runs no more code of its own, but the kernel is still closing its files.
  bool exiting = false;
};

/// Tracks the processes that agents start.
///
/// While an object exists, this process is a child subreaper (prctl(2)), so a daemon remains its
/// descendant after it forks twice or starts a session. A cgroup would do the same, but needs root
/// and a writable cgroup tree. A process that another daemon starts for the agent, such as a
/// systemd unit, is not a descendant.
class Descendants {
 public:
  Descendants();
  ~Descendants();
  Descendants(const Descendants&) = delete;
  Descendants& operator=(const Descendants&) = delete;

  /// The live descendants, without those that existed before this object and their children.
  std::vector<Descendant> list() const;

  /// Sends a signal to every process of list().
  void signal_all(int signal_number) const;

  /// The descendants whose stdout or stderr is a pipe that no descendant reads.
  std::vector<Descendant> with_broken_output() const;

  /// Reaps children that have ended, as init would. This must happen while an agent runs, because
  /// a stop action that waits with `kill -0` would take a zombie for a running process.
  static void reap();

 private:
  int was_subreaper_ = 0;
  /// A shell that executes the tester hands its background jobs over as children.
  std::set<pid_t> inherited_;
};

/// "nginx (812), sleep (815)"
std::string describe(const std::vector<Descendant>& processes);

}  // namespace systole::tester
