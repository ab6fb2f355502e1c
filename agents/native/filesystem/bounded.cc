#include "agents/native/filesystem/bounded.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"
#include "lib/process/unique_fd.h"

namespace systole::native::filesystem {
namespace {

/// The answer is "+" for success, or "-" and the message.
[[noreturn]] void answer_and_exit(int pipe, const std::function<base::Result<void>()>& work) {
  // Whoever reads the agent's output would wait for a child that hangs with these open.
  const int null = open("/dev/null", O_WRONLY | O_CLOEXEC);
  dup2(null, STDOUT_FILENO);
  dup2(null, STDERR_FILENO);
  const base::Result<void> result = work();
  const std::string answer = result ? "+" : "-" + result.error().message;
  _exit(write(pipe, answer.data(), std::min<size_t>(answer.size(), PIPE_BUF)) > 0 ? 0 : 1);
}

}  // namespace

base::Result<void> run_bounded(std::string_view what, std::chrono::milliseconds limit,
                               const std::function<base::Result<void>()>& work) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return system_error(what, errno);
  const process::UniqueFd reader(ends[0]);
  process::UniqueFd writer(ends[1]);
  const pid_t child = fork();
  if (child < 0) return system_error(what, errno);
  if (child == 0) answer_and_exit(writer.get(), work);
  writer.reset();

  pollfd answered{reader.get(), POLLIN, 0};
  if (poll(&answered, 1, static_cast<int>(std::clamp<int64_t>(limit.count(), 1, INT_MAX))) <= 0) {
    kill(child, SIGKILL);
    return {base::Errc::kTimeout,
            base::cat("cannot ", what, ": the storage did not answer in ", limit.count(), " ms")};
  }
  std::array<char, PIPE_BUF + 1> answer{};
  const ssize_t size = read(reader.get(), answer.data(), PIPE_BUF);
  waitpid(child, nullptr, 0);
  if (size <= 0) return {base::Errc::kIo, base::cat("cannot ", what, ": the process was killed")};
  if (answer[0] == '+') return {};
  return {base::Errc::kIo, &answer[1]};
}

}  // namespace systole::native::filesystem
