#include "crmd/cli/nodes/session.h"

#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>

#include "crmd/cli/nodes/foreground.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/text/masking.h"

namespace systole::crmd::nodes {
namespace {

using base::cat;
using base::Errc;
using base::Result;

/// The server's own timeout must come first, because its error says more.
constexpr base::Milliseconds kAnswerMargin = std::chrono::seconds(30);
constexpr std::size_t kLinesShown = 3;

std::string last_lines(const std::string& text) {
  std::vector<std::string> lines;
  for (const std::string_view line : base::split(text, "\r\n")) {
    if (!base::trim(line).empty()) lines.push_back(text::mask_text(base::trim(line)));
  }
  if (lines.size() > kLinesShown) lines.erase(lines.begin(), lines.end() - kLinesShown);
  return base::join(lines, "\n  ");
}

}  // namespace

Result<std::unique_ptr<Session>> Session::start(std::string name, std::vector<std::string> argv,
                                                std::string backup_folder) {
  std::unique_ptr<Session> session(new Session());
  session->name_ = std::move(name);
  session->backup_folder_ = std::move(backup_folder);
  session->errors_ = process::UniqueFd(::memfd_create("ssh-errors", MFD_CLOEXEC));
  std::array<int, 2> ends{};
  if (!session->errors_ || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return process::system_error("create a socket", errno);
  }
  session->socket_ = process::UniqueFd(ends[0]);
  const process::UniqueFd theirs(ends[1]);
  // Our working directory may be in a mount, whose stop would kill the session.
  const auto pid = spawn_in_foreground(std::move(argv),
                                       {theirs.get(), theirs.get(), session->errors_.get()}, "/");
  if (!pid) return {pid.error().code, cat(session->name_, ": ", pid.error().message)};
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
  return {Errc::kNotConnected, cat(name_, ": ", what, said.empty() ? "" : ":\n  ", said)};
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
      return {result.error().code, cat(name_, ": ", result.error().message)};
    }
    if (password && buffer_.find(kSudoPrompt) != std::string::npos) {
      buffer_.clear();
      const auto answer = password();
      if (!answer) return {answer.error().code, cat(name_, ": ", answer.error().message)};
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
  greeting_ = *std::move(greeting);
  return {};
}

Result<Message> Session::call(const Message& request, base::Milliseconds timeout) {
  if (auto sent = send(encode(request)); !sent) return sent.error();
  return receive(timeout);
}

Result<void> Session::begin(const Job& job) {
  Message request = {"run", cat(job.timeout.count()), job.input};
  request.insert(request.end(), job.argv.begin(), job.argv.end());
  return send(encode(request));
}

Result<JobResult> Session::finish(const Job& job) {
  auto answer = receive(job.timeout + kAnswerMargin);
  if (!answer) return answer.error();
  answer->resize(3);
  return JobResult{base::parse_integer<int>((*answer)[0]).value_or(1), std::move((*answer)[1]),
                   std::move((*answer)[2])};
}

Result<JobResult> Session::attempt(const Job& job) {
  if (auto begun = begin(job); !begun) return begun.error();
  return finish(job);
}

Result<std::string> Session::output_of(const Job& job, Result<JobResult> result) const {
  if (!result) return result.error();
  if (result->code == 0) return std::move(result->out);
  const std::string said = last_lines(result->err.empty() ? result->out : result->err);
  return {Errc::kInternal, cat(name_, ": '", base::join(job.argv, " "), "' exited with ",
                               result->code, said.empty() ? "" : ":\n  ", said)};
}

Result<std::string> Session::run(const Job& job) {
  return output_of(job, attempt(job));
}

Result<void> Session::execute(const Job& job) {
  const auto output = run(job);
  return output ? Result<void>() : output.error();
}

Result<std::optional<std::string>> Session::read(const std::string& path) {
  auto answer = call({"read", path});
  if (!answer) return answer.error();
  return answer->empty() ? std::nullopt : std::optional(std::move(answer->front()));
}

Result<std::vector<FileInfo>> Session::list(const std::string& path, Depth depth) {
  const auto answer = call({"list", depth == Depth::kTree ? "tree" : "itself", path});
  if (!answer) return answer.error();
  return read_files(*answer);
}

Result<void> Session::write(const FileInfo& file, const std::string& content) {
  Message request = {"write", content, backup_folder_};
  append_fields(file, request);
  const auto answer = call(request);
  return answer ? Result<void>() : answer.error();
}

Result<bool> Session::update(const FileInfo& file, const std::string& content) {
  const auto present = read(file.path);
  if (!present) return present.error();
  if (*present == content) return false;
  if (auto written = write(file, content); !written) return written.error();
  return true;
}

Result<void> Session::set_aside(const std::string& folder, const std::string& pattern) {
  const auto present = list(folder, Depth::kItself);
  if (!present || present->empty()) return present ? Result<void>() : present.error();
  const std::string target = backup_folder_ + folder;
  if (auto made = write({target, FileInfo::Kind::kFolder, 0700}, ""); !made) return made;
  const auto moved = run({{"find", folder + "/", "-mindepth", "1", "-maxdepth", "1", "-name",
                           pattern, "-exec", "mv", "-t", target, "{}", "+"}});
  return moved ? Result<void>() : moved.error();
}

Result<void> Session::move_aside(const std::string& path) {
  const std::string folder = backup_folder_ + path.substr(0, path.rfind('/'));
  const auto made = write({folder, FileInfo::Kind::kFolder, 0700}, "");
  return made ? execute({{"mv", "--target-directory", folder, "--", path}}) : made;
}

Result<AgentReport> Session::check_agent(const AgentRequest& request) {
  Message fields = {"agent", request.agent.standard, request.agent.provider, request.agent.type,
                    request.resource};
  for (const auto& [name, value] : request.parameters) fields.insert(fields.end(), {name, value});
  auto answer = call(fields);
  if (!answer) return answer.error();
  answer->resize(5);
  const Message& said = *answer;
  return AgentReport{
      static_cast<AgentReport::State>(base::parse_integer<std::uint8_t>(said[0]).value_or(0)),
      said[1], said[2], !said[3].empty(), !said[4].empty()};
}

Result<void> run_on_all(const std::vector<Session*>& sessions, const Job& job) {
  std::vector<Result<void>> begun;
  begun.reserve(sessions.size());
  for (Session* session : sessions) begun.push_back(session->begin(job));
  Result<void> first;
  for (std::size_t i = 0; i < sessions.size(); ++i) {
    const auto output =
        sessions[i]->output_of(job, begun[i] ? sessions[i]->finish(job) : begun[i].error());
    if (first && !output) first = output.error();
  }
  return first;
}

}  // namespace systole::crmd::nodes
