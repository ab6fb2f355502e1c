#include "crmd/admin/machines/session.h"

#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>

#include "crmd/admin/machines/foreground.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::crmd::machines {
namespace {

using base::cat;
using base::Errc;
using base::Result;

}  // namespace

Result<std::unique_ptr<Session>> Session::start(std::string name, std::vector<std::string> argv,
                                                std::string backup_folder) {
  std::unique_ptr<Session> session(new Session(std::move(name), std::move(backup_folder)));
  session->errors_ = process::UniqueFd(::memfd_create("ssh-errors", MFD_CLOEXEC));
  std::array<int, 2> ends{};
  if (!session->errors_ || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return process::system_error("create a socket", errno);
  }
  session->socket_ = process::UniqueFd(ends[0]);
  const process::UniqueFd theirs(ends[1]);
  // The session must outlive our terminal (see survive_lost_terminal()). It ends with its input.
  const auto on_hangup = std::signal(SIGHUP, SIG_IGN);
  // Our working directory may be in a mount, whose stop would kill the session.
  const auto pid = spawn_in_foreground(std::move(argv),
                                       {theirs.get(), theirs.get(), session->errors_.get()}, "/");
  std::signal(SIGHUP, on_hangup);
  if (!pid) return {pid.error().code, cat(session->name(), ": ", pid.error().message)};
  session->pid_ = *pid;
  return session;
}

Session::~Session() {
  socket_.reset();
  if (pid_ == 0) return;
  // An ssh whose peer has lost power would not notice the end of its input for a long time.
  ::kill(pid_, SIGTERM);
  wait_for_exit(pid_);
}

base::Error Session::lost(std::string_view what) {
  socket_.reset();
  ::lseek(errors_.get(), 0, SEEK_SET);
  const std::string said = last_lines(cat(buffer_.substr(0, buffer_.find(kMessageMark)), "\n",
                                          process::read_all(errors_.get(), "ssh").value_or("")));
  return {Errc::kNotConnected, cat(name(), ": ", what, said.empty() ? "" : ":\n  ", said)};
}

Result<void> Session::send(const std::string& bytes) {
  for (std::size_t sent = 0; sent < bytes.size();) {
    const ssize_t count =
        ::send(socket_.get(), bytes.data() + sent, bytes.size() - sent, MSG_NOSIGNAL);
    if (count < 0 && errno != EINTR) return lost("the connection was lost");
    sent += static_cast<std::size_t>(std::max<ssize_t>(count, 0));
  }
  return {};
}

Result<Message> Session::receive(base::Milliseconds timeout,
                                 const std::function<Result<std::string>()>& password) {
  std::array<char, 65536> chunk{};
  for (std::size_t searched = 0;;) {
    const std::size_t mark = buffer_.find(kMessageMark);
    const std::size_t end = buffer_.find('\n', std::max(mark, searched));
    if (end != std::string::npos) {
      auto message = decode(std::string_view(buffer_).substr(mark + 1, end - mark - 1));
      buffer_.erase(0, end + 1);
      auto result = message ? result_of(*std::move(message)) : message;
      if (result) return result;
      return {result.error().code, cat(name(), ": ", result.error().message)};
    }
    if (password && buffer_.find(kSudoPrompt) != std::string::npos) {
      buffer_.clear();
      const auto answer = password();
      if (!answer) return {answer.error().code, cat(name(), ": ", answer.error().message)};
      if (auto sent = send(*answer + "\n"); !sent) return sent.error();
    }
    searched = buffer_.size();
    if (searched > kLargestMessage) return lost("its answer is too large");
    pollfd readable{socket_.get(), POLLIN, 0};
    const int ready = socket_ ? ::poll(&readable, 1, static_cast<int>(timeout.count())) : 0;
    if (ready < 0 && errno == EINTR) continue;
    if (ready == 0) return lost("there was no answer in time");
    const ssize_t count = ::recv(socket_.get(), chunk.data(), chunk.size(), 0);
    if (count <= 0) {
      return lost(password ? "cannot run systole as root there" : "the connection was lost");
    }
    buffer_.append(chunk.data(), static_cast<std::size_t>(count));
  }
}

Result<void> Session::greet(base::Milliseconds timeout,
                            const std::function<Result<std::string>()>& password) {
  auto greeting = receive(timeout, password);
  if (!greeting) return greeting.error();
  set_greeting(*std::move(greeting));
  return {};
}

}  // namespace systole::crmd::machines
