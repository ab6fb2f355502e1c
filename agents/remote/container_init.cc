#include "agents/remote/container_init.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <iostream>
#include <string>

#include "agents/remote/paths.h"
#include "lib/base/install_paths.h"
#include "lib/process/file.h"
#include "lib/text/environment_file.h"

namespace systole::remoted {
namespace {

constexpr std::size_t kCrashesMax = 5;
constexpr std::chrono::seconds kCrashPeriod{25};

void load_settings(const char* path) {
  const base::Result<std::string> text = process::read_file(path);
  if (!text) {
    if (text.error().code != base::Errc::kNoSuchFile) {
      std::cerr << text.error().message << ", ignoring\n";
    }
    return;
  }
  using Kind = text::EnvironmentLine::Kind;
  const auto lines = text::read_environment_file(*text, text::EnvironmentSyntax::kShell);
  for (const text::EnvironmentLine& line : lines) {
    if (line.kind != Kind::kInvalid) continue;
    std::cerr << path << ", line " << line.number << ": expected NAME=VALUE, ignoring\n";
  }
  // Nothing is overwritten, and the last assignment of a name counts.
  for (auto line = lines.rbegin(); line != lines.rend(); ++line) {
    if (line->kind == Kind::kAssignment) setenv(line->name.c_str(), line->value.c_str(), 0);
  }
}

struct DaemonEnd {
  int status = 0;          ///< of waitpid()
  bool requested = false;  ///< it had been told to stop
};

DaemonEnd wait_for_daemon(pid_t daemon, const sigset_t& signals) {
  DaemonEnd end;
  for (;;) {
    const int number = sigwaitinfo(&signals, nullptr);
    if (number == SIGTERM || number == SIGINT) {
      end.requested = true;
      kill(daemon, SIGTERM);
    }
    for (pid_t child = 0; (child = waitpid(-1, &end.status, WNOHANG)) > 0;) {
      if (child == daemon) return end;
    }
  }
}

}  // namespace

void load_container_environment() {
  load_settings(kContainerSettings);
  load_settings((std::string(base::kSettingsDirectory) + "/pacemaker").c_str());
  setenv("PCMK_logfile", kContainerLog, 0);
  setenv("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", 0);
}

std::optional<int> run_container_init() {
  sigset_t signals;
  sigset_t original;
  sigemptyset(&signals);
  for (const int number : {SIGCHLD, SIGTERM, SIGINT}) sigaddset(&signals, number);
  sigprocmask(SIG_BLOCK, &signals, &original);
  prctl(PR_SET_NAME, "pcmk-init");
  std::deque<std::chrono::steady_clock::time_point> crashes;
  for (;;) {
    const pid_t daemon = fork();
    if (daemon == 0) {
      sigprocmask(SIG_SETMASK, &original, nullptr);
      return std::nullopt;
    }
    if (daemon < 0) {
      std::perror("cannot start the daemon");
      return EXIT_FAILURE;
    }
    const DaemonEnd end = wait_for_daemon(daemon, signals);
    if (WIFEXITED(end.status)) return WEXITSTATUS(end.status);
    if (end.requested) return WTERMSIG(end.status) == SIGTERM ? EXIT_SUCCESS : EXIT_FAILURE;
    crashes.push_back(std::chrono::steady_clock::now());
    while (crashes.back() - crashes.front() > kCrashPeriod) crashes.pop_front();
    const bool give_up = crashes.size() > kCrashesMax;
    std::cerr << "The daemon was killed by signal " << WTERMSIG(end.status)
              << (give_up ? " and keeps crashing; giving up\n" : "; starting it again\n");
    if (give_up) return EXIT_FAILURE;
  }
}

}  // namespace systole::remoted
