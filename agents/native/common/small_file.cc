#include "agents/native/common/small_file.h"

#include <fcntl.h>
#include <linux/limits.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>

#include "lib/base/strings.h"
#include "lib/process/unique_fd.h"

namespace systole::native {
namespace {

constexpr const char* kContentAttribute = "trusted.systole.content-1";

bool replace_without_space(const std::string& path, std::string_view content) {
  const std::string temporary = base::cat(path.substr(0, path.rfind('/') + 1), ".new-", gettid());
  const bool replaced =
      process::create_file(temporary, "") &&
      lsetxattr(temporary.c_str(), kContentAttribute, content.data(), content.size(), 0) == 0 &&
      std::rename(temporary.c_str(), path.c_str()) == 0;
  if (!replaced) unlink(temporary.c_str());
  return replaced;
}

}  // namespace

base::Result<std::string> read_file(const std::string& path) {
  const process::UniqueFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (const int number = errno; !file) return system_error("read " + path, number);
  base::Result<std::string> content = process::read_all(file.get(), path);
  if (!content || !content->empty()) return content;
  std::string value(XATTR_SIZE_MAX, '\0');
  const ssize_t size = fgetxattr(file.get(), kContentAttribute, value.data(), value.size());
  value.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
  return value;
}

base::Result<void> replace_file(const std::string& path, std::string_view content) {
  // If this fails for a reason that matters, the write reports it.
  mkdir(path.substr(0, path.rfind('/')).c_str(), 0755);
  base::Result<void> written = process::replace_file(path, content);
  const bool is_full = !written && written.error().code == base::Errc::kNoSpace;
  if (is_full && replace_without_space(path, content)) return {};
  return written;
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
  const std::string path = base::cat("/proc/sys/", key);
  const process::UniqueFd file(open(path.c_str(), O_WRONLY | O_CLOEXEC));
  if (file && process::write_all(file.get(), value)) return {};
  return system_error("write " + path, errno);
}

}  // namespace systole::native
