#include "crmd/survey/core/hosts_file.h"

#include <algorithm>
#include <vector>

#include "lib/base/strings.h"

namespace systole::observer {
namespace {

struct HostsLine {
  std::string_view address;
  std::vector<std::string> chosen;
  std::vector<std::string> others;
  std::string_view comment;
};

HostsLine parse_hosts_line(std::string_view text, const std::set<std::string>& names) {
  HostsLine line;
  const std::size_t end = std::min(text.find('#'), text.size());
  line.comment = text.substr(end);
  for (const std::string_view word : base::split(text.substr(0, end), " \t\r")) {
    if (line.address.empty()) {
      line.address = word;
    } else {
      (names.contains(base::to_lower(word)) ? line.chosen : line.others).emplace_back(word);
    }
  }
  return line;
}

}  // namespace

std::string with_host_entries(std::string_view own, std::string_view source,
                              const std::set<std::string>& names) {
  std::string result;
  while (!own.empty()) {
    const std::string_view text = own.substr(0, own.find('\n'));
    own.remove_prefix(std::min(text.size() + 1, own.size()));
    const HostsLine line = parse_hosts_line(text, names);
    if (line.chosen.empty()) {
      result += base::cat(text, "\n");
    } else if (!line.others.empty()) {
      result += base::cat(line.address, "\t", base::join(line.others, " "),
                          line.comment.empty() ? "" : " ", line.comment, "\n");
    } else if (!line.comment.empty()) {
      result += base::cat(line.comment, "\n");
    }
  }
  for (const std::string_view text : base::split(source, "\n")) {
    const HostsLine line = parse_hosts_line(text, names);
    if (!line.chosen.empty())
      result += base::cat(line.address, "\t", base::join(line.chosen, " "), "\n");
  }
  return result;
}

}  // namespace systole::observer
