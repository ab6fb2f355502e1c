#include "lib/cli/printable_line.h"

#include "lib/base/printable.h"
#include "lib/cli/output.h"

namespace systole::cli {

std::string printable_line(std::string_view text) {
  std::string line;
  for (std::size_t tab = text.find('\t'); tab != std::string_view::npos; tab = text.find('\t')) {
    line.append(base::printable(text.substr(0, tab))).push_back('\t');
    text.remove_prefix(tab + 1);
  }
  return line.append(base::printable(text));
}

void print_line(Output& output, std::string_view text) {
  output.line(printable_line(text));
}

}  // namespace systole::cli
