#pragma once

#include <span>
#include <string_view>

namespace systole::process {

/// One of several programs that are installed as hard links to one file.
struct Program {
  std::string_view name;
  int (*run)(int argc, char** argv);
};

/// Runs the program after which the executed file is named, and returns its exit status. Symbolic
/// links are followed, and the file's name may have a suffix, as after dpkg-divert. If that name
/// selects no program, argv[0] decides. If neither does, it prints an error and returns 127.
int run_combined_program(std::span<const Program> programs, int argc, char** argv);

}  // namespace systole::process
