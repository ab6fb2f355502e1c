#include "crmd/admin/change/crm_resource.h"

#include <unistd.h>

#include <filesystem>

#include "lib/base/strings.h"
#include "lib/process/child.h"
#include "lib/process/find_program.h"

namespace systole::crmd::change {

base::Result<std::string> run_crm_resource(const std::vector<std::string>& arguments) {
  std::error_code error;
  std::string tool =
      std::filesystem::read_symlink("/proc/self/exe", error).replace_filename("crm_resource");
  if (::access(tool.c_str(), X_OK) != 0) tool = process::find_program("crm_resource");
  process::Command command{.argv = {tool}};
  command.argv.insert(command.argv.end(), arguments.begin(), arguments.end());
  const auto outcome = process::run(command, {.timeout = std::chrono::minutes(5)});
  if (!outcome) return outcome.error();
  std::string errors(outcome->err.text());
  if (outcome->end != process::End::kExited || outcome->code != 0) {
    return {base::Errc::kInternal,
            base::cat("crm_resource ", arguments.front(), " failed: ", errors)};
  }
  return errors;
}

}  // namespace systole::crmd::change
