#include "lib/daemon/demand_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "lib/base/strings.h"

namespace systole::daemon {
namespace {

constexpr std::size_t kReasonMax = 512;

}  // namespace

base::Result<void> leave_demand(const std::string& folder, std::string_view name,
                                std::string_view reason) {
  const std::string path = base::cat(folder, "/", name);
  const std::string draft = base::cat(path, ".", getpid());
  const auto failed = [&draft] {
    return base::Error{base::Errc::kIo, base::cat("cannot tell the supervisor what to do with this "
                                                  "node in ",
                                                  draft, ": ", std::strerror(errno))};
  };
  const int fd = open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
  if (fd < 0) return failed();
  // The file counts; a reason that is cut short does not matter.
  reason = reason.substr(0, kReasonMax);
  [[maybe_unused]] const auto written = write(fd, reason.data(), reason.size());
  close(fd);
  if (std::rename(draft.c_str(), path.c_str()) != 0) return failed();
  return {};
}

std::optional<std::string> take_demand(const std::string& folder, std::string_view name) {
  const std::string path = base::cat(folder, "/", name);
  const int fd = open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
  // Without a descriptor the reason is lost, but not the demand.
  if (fd < 0 && (errno == EMFILE || errno == ENFILE) && unlink(path.c_str()) == 0) return "";
  if (fd < 0) return std::nullopt;
  std::array<char, kReasonMax> reason;
  const auto size = read(fd, reason.data(), reason.size());
  close(fd);
  unlink(path.c_str());
  return std::string(reason.data(), size > 0 ? static_cast<std::size_t>(size) : 0);
}

}  // namespace systole::daemon
