#include "lib/process/combined_program.h"

#include <sys/auxv.h>

#include <cstdio>
#include <filesystem>
#include <string>
#include <system_error>

namespace systole::process {
namespace {

constexpr int kCommandNotFound = 127;

/// Ends in " (deleted)" if an upgrade has just replaced the file.
std::filesystem::path executed_file() {
  std::error_code error;
  std::filesystem::path file = std::filesystem::read_symlink("/proc/self/exe", error);
  if (!error) return file;
  // A chroot may have no /proc.
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel passes the address as a number.
  const auto* path = reinterpret_cast<const char*>(getauxval(AT_EXECFN));
  return std::filesystem::canonical(path == nullptr ? "" : path, error);
}

/// The program with the longest name that begins the file's name, or null.
const Program* program_for(std::span<const Program> programs, const std::filesystem::path& file) {
  const std::string name = file.filename();
  const Program* best = nullptr;
  for (const Program& program : programs) {
    if (!name.starts_with(program.name)) continue;
    if (best == nullptr || program.name.size() > best->name.size()) best = &program;
  }
  return best;
}

}  // namespace

int run_combined_program(std::span<const Program> programs, int argc, char** argv) {
  const std::filesystem::path file = executed_file();
  const Program* program = program_for(programs, file);
  if (program == nullptr && argc > 0) program = program_for(programs, argv[0]);
  if (program != nullptr) return program->run(argc, argv);
  std::fprintf(stderr,
               "%s contains several programs of Systole, and its name selects none of them. Give "
               "the copy its original name, or use a symbolic link.\n",
               file.c_str());
  return kCommandNotFound;
}

}  // namespace systole::process
