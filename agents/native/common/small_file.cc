#include "agents/native/common/small_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "lib/base/strings.h"
#include "lib/process/unique_fd.h"

namespace systole::native {
namespace {

constexpr size_t kLargestFile = size_t{64} << 20;

base::Result<void> write_file(const std::string& path, int flags, std::string_view content) {
  const process::UniqueFd file(open(path.c_str(), O_WRONLY | O_CLOEXEC | flags, 0644));
  if (file.get() < 0) return system_error("write " + path, errno);
  while (!content.empty()) {
    const ssize_t written = write(file.get(), content.data(), content.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return system_error("write " + path, errno);
    content.remove_prefix(static_cast<size_t>(written));
  }
  return {};
}

}  // namespace

base::Error system_error(std::string_view what, int number) {
  base::Errc code = base::Errc::kIo;
  if (number == ENOENT) code = base::Errc::kNoSuchFile;
  if (number == EPERM || number == EACCES) code = base::Errc::kPermission;
  return {code, base::cat("cannot ", what, ": ", std::strerror(number))};
}

base::Result<std::string> read_file(const std::string& path) {
  const process::UniqueFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.get() < 0) return system_error("read " + path, errno);
  std::string content;
  std::array<char, 8192> buffer{};
  while (content.size() <= kLargestFile) {
    const ssize_t count = read(file.get(), buffer.data(), buffer.size());
    if (count == 0) return content;
    if (count < 0 && errno != EINTR) return system_error("read " + path, errno);
    if (count > 0) content.append(buffer.data(), static_cast<size_t>(count));
  }
  return {base::Errc::kTooLarge, base::cat("cannot read ", path, ": the file is too large")};
}

base::Result<void> replace_file(const std::string& path, std::string_view content) {
  // If this fails for a reason that matters, the write reports it.
  mkdir(path.substr(0, path.rfind('/')).c_str(), 0755);
  const std::string temporary = base::cat(path, ".new", getpid());
  base::Result<void> done = write_file(temporary, O_CREAT | O_TRUNC | O_NOFOLLOW, content);
  if (done && std::rename(temporary.c_str(), path.c_str()) != 0) {
    done = system_error("write " + path, errno);
  }
  if (!done) unlink(temporary.c_str());
  return done;
}

base::Result<void> remove_file(const std::string& path) {
  if (unlink(path.c_str()) == 0 || errno == ENOENT) return {};
  return system_error("remove " + path, errno);
}

base::Result<std::string> read_sysctl(std::string_view key) {
  const base::Result<std::string> content = read_file(base::cat("/proc/sys/", key));
  if (!content) return content.error();
  return std::string(base::trim(*content));
}

base::Result<void> write_sysctl(std::string_view key, std::string_view value) {
  return write_file(base::cat("/proc/sys/", key), 0, value);
}

}  // namespace systole::native
