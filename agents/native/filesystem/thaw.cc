#include "agents/native/filesystem/thaw.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/xattr.h>

#include <cerrno>

#include "agents/native/common/small_file.h"
#include "agents/native/filesystem/bounded.h"
#include "lib/base/log.h"
#include "lib/process/unique_fd.h"

namespace systole::native::filesystem {

void thaw_if_left_frozen(const std::string& directory, std::chrono::milliseconds patience) {
  const auto open_top = [&] {
    return process::UniqueFd(open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  };
  const base::Result<void> entered = run_bounded("enter " + directory, patience, [&] {
    // The kernel waits for a thaw before it finds that there is no such attribute.
    fremovexattr(open_top().get(), "trusted.systole.absent");
    return base::Result<void>();
  });
  if (entered) return;
  const base::Result<void> thawed =
      run_bounded("thaw " + directory, patience, [&]() -> base::Result<void> {
        if (ioctl(open_top().get(), FITHAW, 0) == 0) return {};
        return system_error("thaw " + directory, errno);
      });
  if (thawed) base::log(base::LogLevel::kWarning, "Thawed ", directory, " to unmount it");
}

}  // namespace systole::native::filesystem
