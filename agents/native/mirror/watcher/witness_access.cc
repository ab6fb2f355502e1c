#include "agents/native/mirror/watcher/witness_access.h"

#include <unistd.h>
#include <utility>

#include "lib/base/log.h"
#include "lib/witness/requests.h"
#include "lib/witness/settings.h"
#include "lib/witness/state_folder.h"

namespace systole::mirror {

WitnessAccess::WitnessAccess(std::string mirror)
    : mirror_(std::move(mirror)),
      is_marked_(access(witness::mark_path(mirror_).c_str(), F_OK) == 0) {}

WitnessFacts WitnessAccess::observe(bool asks_guard) {
  const std::optional<witness::Board> board = board_.read();
  return {.is_used = board.has_value(),
          .is_barred = board && board->report.is_barred,
          .permits = asks_guard && witness::ask_guard(model::GuardRequest::kWriteAlone, mirror_),
          .is_marked = is_marked_};
}

bool WitnessAccess::store_mark(bool is_marked) {
  const std::string path = witness::mark_path(mirror_);
  // The removal of a witness deletes the file, and the next witness may follow at once.
  if (is_marked == is_marked_ && is_marked == (access(path.c_str(), F_OK) == 0)) return false;
  const base::Result<void> stored =
      is_marked ? witness::store_state(path, "") : witness::erase_state(path);
  if (stored) is_marked_ = is_marked;
  if (!stored && access(path.c_str(), F_OK) == 0) is_marked_ = true;
  if (!std::exchange(has_failed_, !stored) && !stored) {
    base::log(base::LogLevel::kError, mirror_, ": ", stored.error().message);
  }
  return stored.ok();
}

}  // namespace systole::mirror
