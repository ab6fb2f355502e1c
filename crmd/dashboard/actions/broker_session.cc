#include "crmd/dashboard/actions/broker_session.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <thread>

#include "crmd/dashboard/actions/action.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/process/child.h"
#include "lib/process/file.h"

namespace systole::crmd::dashboard {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;

constexpr auto kSendLimit = 30s;
/// PAM waits about as long after a wrong password, but is not asked about an unknown user.
constexpr auto kRefusalTime = 3s;
constexpr std::size_t kPiece = Channel::kLargestMessage / 2;
constexpr const char* kPath = "PATH=/usr/sbin:/usr/bin:/sbin:/bin";

void log(const std::string& text) {
  std::fputs(cat("systole-action-broker: ", base::printable(text), "\n").c_str(), stderr);
}

Result<void> check_password(const std::filesystem::path& programs, const std::string& user,
                            const std::string& password) {
  if ((user + password).find('\n') != std::string::npos) {
    return {Errc::kPermission, "the name or the password has a line break"};
  }
  process::Command command{.argv = {programs / "systole-remote-login", "--require-password"},
                           .environment = {kPath, "LC_ALL=C"},
                           .input = cat(user, "\n", password, "\n")};
  if (const char* service = std::getenv("CIB_pam_service"); service != nullptr) {
    command.environment.push_back(cat("CIB_pam_service=", service));
  }
  const auto outcome = process::run(command, {.timeout = 30s});
  if (!outcome) return {Errc::kInternal, outcome.error().message};
  if (outcome->end != process::End::kExited) return {Errc::kTimeout, "PAM did not finish"};
  if (outcome->code == 0) return {};
  return {Errc::kPermission, std::string(base::trim(outcome->err.head))};
}

Result<void> become(const std::string& user) {
  const passwd* account = ::getpwnam(user.c_str());
  if (account == nullptr) return {Errc::kNotFound, "there is no such user"};
  const uid_t uid = account->pw_uid;
  const gid_t gid = account->pw_gid;
  if (::initgroups(user.c_str(), gid) != 0 || ::setresgid(gid, gid, gid) != 0 ||
      ::setresuid(uid, uid, uid) != 0 || ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) {
    return {Errc::kInternal, process::system_error("become that user", errno).message};
  }
  return {};
}

/// A line is dropped if the server does not read, because the command must not wait for it.
void forward_progress(int pipe, const Channel& channel) {
  std::string pending;
  std::array<char, 4096> buffer{};
  for (ssize_t size = 0; (size = ::read(pipe, buffer.data(), buffer.size())) > 0;) {
    pending.append(buffer.data(), static_cast<std::size_t>(size));
    for (std::size_t end = 0; (end = pending.find('\n')) != std::string::npos;) {
      (void)channel.send({kProgress, pending.substr(0, end)}, 0ms);
      pending.erase(0, end + 1);
    }
  }
}

std::string content_of(const process::UniqueFd& file) {
  ::lseek(file.get(), 0, SEEK_SET);
  return process::read_all(file.get(), "the command's output").value_or("");
}

/// Returns the message that ends the answer.
Result<Message> run_action(const Channel& channel, const std::string& systole,
                           const Action& action) {
  auto words = command_arguments(action);
  if (!words) return words.error();
  words->insert(words->begin(), systole);
  const auto input = process::open_input("");
  const process::UniqueFd output(::memfd_create("output", MFD_CLOEXEC));
  const process::UniqueFd errors(::memfd_create("errors", MFD_CLOEXEC));
  std::array<int, 2> ends{};
  if (!input || !output || !errors || ::pipe2(ends.data(), O_CLOEXEC) != 0) {
    return process::system_error("prepare the command", errno);
  }
  const process::UniqueFd progress(ends[0]);
  process::UniqueFd progress_end(ends[1]);
  const auto child = process::spawn({.argv = *words, .environment = {kPath, "LC_ALL=C.UTF-8"}},
                                    {input->get(), output.get(), errors.get(), progress_end.get()});
  if (!child) return child.error();
  progress_end = process::UniqueFd();
  forward_progress(progress.get(), channel);
  int status = 0;
  if (::waitpid(child->pid, &status, 0) < 0) return process::system_error("wait for it", errno);
  const std::string text = content_of(output);
  for (std::size_t begin = 0; begin < text.size(); begin += kPiece) {
    if (auto sent = channel.send({kOutput, text.substr(begin, kPiece)}, kSendLimit); !sent) {
      return sent.error();
    }
  }
  return Message{kEnd, cat(WIFEXITED(status) ? WEXITSTATUS(status) : -1),
                 content_of(errors).substr(0, kPiece)};
}

void serve_actions(const Channel& channel, const std::string& systole, const std::string& user,
                   Clock::time_point end) {
  for (;;) {
    const auto request = channel.receive(std::chrono::ceil<base::Milliseconds>(end - Clock::now()));
    if (!request || request->size() < 4 || request->front() != kRun || Clock::now() >= end) return;
    const Message& fields = *request;
    const Action action{fields[3], {fields.begin() + 4, fields.end()}, fields[1], fields[2] == "1"};
    if (!action.plan.empty()) {
      log(cat(user, " runs ", action.verb, " ", base::join(action.arguments, " ")));
    }
    const auto last = run_action(channel, systole, action);
    if (!channel.send(last ? *last : Message{kEnd, "-1", last.error().message}, kSendLimit)) return;
  }
}

}  // namespace

void serve_login(const Channel& channel, const std::filesystem::path& programs) {
  auto request = channel.receive(kSendLimit);
  if (!request || request->size() != 4 || request->front() != kProtocol) return;
  const Clock::time_point began = Clock::now();
  const std::string user = (*request)[1];
  const std::chrono::seconds wanted(base::parse_integer<std::uint32_t>((*request)[3]).value_or(0));
  Result<void> accepted = check_password(programs, user, (*request)[2]);
  if (accepted) accepted = become(user);
  if (!accepted) {
    // People sometimes type their password as the name.
    log(cat("refused a login", ::getpwnam(user.c_str()) != nullptr ? " of " + user : "", ": ",
            accepted.error().message));
    std::this_thread::sleep_until(began + kRefusalTime);
    if (accepted.error().code == Errc::kPermission) (void)channel.send({kRefused}, kSendLimit);
    return;
  }
  log(cat(user, " has logged in"));
  if (!channel.send({kAccepted}, kSendLimit)) return;
  serve_actions(channel, programs.parent_path().parent_path() / "sbin/systole", user,
                Clock::now() + std::min<std::chrono::seconds>(wanted, kLongestLogin));
}

}  // namespace systole::crmd::dashboard
