#include "crmd/admin/machines/foreground.h"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "lib/process/file.h"

namespace systole::crmd::machines {

base::Result<pid_t> spawn_in_foreground(std::vector<std::string> argv, const Streams& streams,
                                        const std::string& directory) {
  std::vector<char*> words;
  words.reserve(argv.size() + 1);
  for (std::string& word : argv) words.push_back(word.data());
  words.push_back(nullptr);
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  int target = 0;
  for (const int source : {streams.in, streams.out, streams.err}) {
    if (source >= 0) ::posix_spawn_file_actions_adddup2(&actions, source, target);
    ++target;
  }
  if (!directory.empty()) ::posix_spawn_file_actions_addchdir_np(&actions, directory.c_str());
  pid_t pid = 0;
  const int error = ::posix_spawnp(&pid, words.front(), &actions, nullptr, words.data(), environ);
  ::posix_spawn_file_actions_destroy(&actions);
  if (error != 0) return process::system_error("run " + argv.front(), error);
  return pid;
}

int wait_for_exit(pid_t pid) {
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

base::Result<int> run_in_foreground(std::vector<std::string> argv) {
  const auto pid = spawn_in_foreground(std::move(argv), {});
  if (!pid) return pid.error();
  const auto previous = std::signal(SIGINT, SIG_IGN);
  const int code = wait_for_exit(*pid);
  std::signal(SIGINT, previous);
  return code;
}

}  // namespace systole::crmd::machines
