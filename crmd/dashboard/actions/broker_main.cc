// systole-action-broker USER
//
// The part of the dashboard that needs root: it checks passwords and runs actions as the person who
// has logged in. It accepts connections of USER on the listening socket that is descriptor 3, and
// starts a process for each. If standard input is a pipe, the broker ends when that is closed.

#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdio>

#include "crmd/dashboard/actions/broker_session.h"
#include "lib/ipc/credentials.h"

namespace systole::crmd::dashboard {
namespace {

constexpr int kListener = 3;
/// This also bounds the rate at which a compromised server could try passwords.
constexpr int kMostLogins = 64;

bool is_pipe(int fd) {
  struct stat status {};
  return ::fstat(fd, &status) == 0 && S_ISFIFO(status.st_mode);
}

int run(const std::string& client, const std::filesystem::path& programs) {
  std::array<pollfd, 2> watched = {
      {{kListener, POLLIN, 0}, {is_pipe(STDIN_FILENO) ? STDIN_FILENO : -1, POLLIN, 0}}};
  for (int logins = 0; ::poll(watched.data(), watched.size(), -1) >= 0 || errno == EINTR;) {
    if (watched[1].revents != 0) return 0;
    process::UniqueFd socket(::accept4(kListener, nullptr, nullptr, SOCK_CLOEXEC));
    if (!socket && (errno == ENOTSOCK || errno == EBADF || errno == EINVAL)) break;
    while (::waitpid(-1, nullptr, WNOHANG) > 0) --logins;
    const auto peer = ipc::peer_credentials(socket.get());
    if (!peer) continue;
    if (ipc::user_name(peer->uid) != client || logins >= kMostLogins) {
      std::fprintf(stderr, "systole-action-broker: only %s may connect, at most %d times\n",
                   client.c_str(), kMostLogins);
      continue;
    }
    const pid_t child = ::fork();
    if (child > 0) ++logins;
    if (child != 0) continue;
    ::close(kListener);
    serve_login(Channel(std::move(socket)), programs);
    return 0;
  }
  std::perror("systole-action-broker: cannot accept connections on descriptor 3");
  return 1;
}

}  // namespace
}  // namespace systole::crmd::dashboard

int main(int argc, char** argv) {
  std::error_code error;
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", error);
  if (argc != 2 || ::geteuid() != 0 || error) {
    std::fputs("systole-action-broker is started by root, for 'systole dashboard'\n", stderr);
    return 64;
  }
  return systole::crmd::dashboard::run(argv[1], self.parent_path());
}
