#include "crmd/cli/dashboard/dashboard.h"

#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "crmd/dashboard/options.h"
#include "lib/base/strings.h"

namespace systole::crmd::dashboard_command {

const cli::Program kProgram = dashboard::program_definition();

cli::ExitCode run(const cli::CommandLine& line, cli::Output& output) {
  if (const auto settings = dashboard::read_settings(line); !settings) {
    return cli::fail(output, kProgram, settings.error());
  }
  std::error_code ignored;
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", ignored);
  std::string server = self.parent_path().parent_path() / "lib/pacemaker/systole-dashboard";
  std::vector<std::string> words = dashboard::option_words(line);
  std::vector<char*> arguments = {server.data()};
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  execv(server.c_str(), arguments.data());
  return cli::fail(
      output, kProgram,
      {base::Errc::kNoSuchFile, base::cat("cannot execute ", server, ": ", std::strerror(errno),
                                          "; check that the package systole is installed")});
}

}  // namespace systole::crmd::dashboard_command
