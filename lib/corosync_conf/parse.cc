#include "lib/corosync_conf/parse.h"

#include "lib/corosync_conf/lines.h"

namespace systole::corosync_conf {

base::Result<Settings> parse(std::string_view text) {
  const auto lines = read_lines(text);
  if (!lines) return lines.error();
  Keys keys;
  int number = 0;
  for (const Line& line : *lines) {
    ++number;
    if (line.kind == Line::Kind::kValue) keys[line.key] = {std::string(line.value), number};
  }
  return interpret(keys);
}

}  // namespace systole::corosync_conf
