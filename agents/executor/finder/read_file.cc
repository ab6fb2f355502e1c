#include "agents/executor/finder/read_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>

#include "lib/process/unique_fd.h"

namespace systole::executor::finder {

std::string read_regular_file(const std::string& path) {
  constexpr std::size_t kMaxSize = std::size_t{4} << 20;
  // The type is checked before the file is opened, because opening some devices has an effect.
  struct stat status {};
  if (stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return {};
  const process::UniqueFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  std::string text;
  std::array<char, 16384> buffer{};
  while (file && text.size() < kMaxSize) {
    const ssize_t size = read(file.get(), buffer.data(), buffer.size());
    if (size <= 0) break;
    text.append(buffer.data(), static_cast<std::size_t>(size));
  }
  return text;
}

}  // namespace systole::executor::finder
