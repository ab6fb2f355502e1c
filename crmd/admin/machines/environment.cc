#include "crmd/admin/machines/environment.h"

#include "lib/base/check.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::crmd::machines {

Job with_environment(Job job, const std::map<std::string, std::string>& variables) {
  CHECK(job.input.empty());
  for (const auto& [name, value] : variables)
    job.input += base::cat("export ", base::shell_quote(base::cat(name, "=", value)), "\n");
  job.input += "exec \"$@\" </dev/null\n";
  job.argv.insert(job.argv.begin(), {"sh", "-s", "--"});
  return job;
}

}  // namespace systole::crmd::machines
