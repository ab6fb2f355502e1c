#include "agents/native/mirror/control/resource_text.h"

#include <algorithm>
#include <cctype>

#include "agents/native/mirror/control/resource_syntax.h"
#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

using Words = std::vector<std::string_view>;

std::string_view find_disk(std::string_view text, std::string_view host) {
  const Words words = resource_words(find_host(text, host).value_or(Statement()).body.value_or(""));
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    if (words[i] == "disk" && words[i + 1].starts_with('/')) return words[i + 1];
  }
  return {};
}

}  // namespace

std::string resource_path(std::string_view name) {
  return base::cat(kResourceFolder, "/", name, ".res");
}

Words resource_words(std::string_view text) {
  Words words;
  for (const std::string_view line : base::split(text, "\n")) {
    const Words more = base::split(line.substr(0, line.find('#')), " \t\r;{}\"");
    words.insert(words.end(), more.begin(), more.end());
  }
  return words;
}

std::string device_in(std::string_view text) {
  const Words words = resource_words(text);
  const auto found = std::ranges::find(words, "device");
  const bool has_path = words.end() - found > 1 && (found + 1)->starts_with("/dev/drbd");
  return has_path ? std::string(*(found + 1)) : "";
}

std::string disk_in(std::string_view text, std::string_view host) {
  std::string_view disk = find_disk(text, host);
  if (disk.ends_with(kRefusedSuffix)) disk.remove_suffix(kRefusedSuffix.size());
  return std::string(disk);
}

Endpoint endpoint_in(std::string_view text, std::string_view host) {
  for (const Statement& each :
       statements_in(find_host(text, host).value_or(Statement()).body.value_or(""))) {
    const std::string_view value = each.words.back();
    const std::size_t colon = value.rfind(':');
    if (each.keyword() != "address" || colon == std::string_view::npos) continue;
    const Words address = base::split(value.substr(0, colon), "[]");
    if (address.size() == 1)
      return {std::string(address[0]), base::parse_integer<std::int64_t>(value.substr(colon + 1))};
  }
  return {};
}

std::string with_disk(std::string text, std::string_view host, std::string_view disk) {
  const std::string_view old = find_disk(text, host);
  if (old.empty()) return text;
  text.replace(static_cast<std::size_t>(old.data() - text.data()), old.size(), disk);
  return text;
}

bool is_disk_path(std::string_view path) {
  return path.starts_with("/dev/") && path.find_first_of("\"\\#;{},") == std::string_view::npos &&
         std::ranges::all_of(path, [](unsigned char c) { return std::isgraph(c) != 0; });
}

}  // namespace systole::mirror
