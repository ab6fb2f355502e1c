#include "agents/native/mirror/control/run_lock.h"

#include "agents/native/common/file_lock.h"
#include "agents/native/mirror/control/settings.h"

namespace systole::mirror {

base::Result<process::UniqueFd> lock_run_file(std::string_view mirror, std::string_view ending) {
  if (auto made = make_run_folder(); !made) return made.error();
  return native::lock_file(run_path(mirror, ending), std::chrono::seconds(35));
}

}  // namespace systole::mirror
