#include "lib/model/progress_text.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::model {

std::string progress_text(std::int64_t rate_kib, std::int64_t seconds_left) {
  const std::int64_t minutes = seconds_left / 60;
  std::string time = base::cat(std::max<std::int64_t>(seconds_left, 1), " s");
  if (minutes >= 2) time = base::cat(minutes, " min");
  if (minutes >= 120) time = base::cat(minutes / 60, " h ", minutes % 60, " min");
  const std::string rate =
      rate_kib >= 4096 ? base::cat(rate_kib / 1024, " MiB/s") : base::cat(rate_kib, " KiB/s");
  return base::cat(rate, ", ", time, " left");
}

}  // namespace systole::model
