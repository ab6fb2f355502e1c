#include "lib/process/start_time.h"

#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::process {

std::string start_time_of(pid_t pid) {
  // This is field 22 of proc(5). The name in field 2 can contain anything.
  constexpr std::size_t kAfterName = 19;
  const std::string status = read_file(base::cat("/proc/", pid, "/stat")).value_or("");
  const auto fields = base::split(std::string_view(status).substr(status.rfind(')') + 1), " ");
  return fields.size() > kAfterName ? std::string(fields[kAfterName]) : "";
}

}  // namespace systole::process
