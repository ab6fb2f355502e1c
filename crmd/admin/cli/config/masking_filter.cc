#include "crmd/admin/cli/config/masking_filter.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/text/masking.h"
#include "lib/xml/document.h"

namespace systole::crmd::config_command {
namespace {

/// sudo and cron log whole command lines.
std::string without_arguments(std::string_view line) {
  for (const std::string_view start : {" COMMAND=", " CMD ("}) {
    const std::size_t at = line.find(start);
    if (at == line.npos) continue;
    const std::size_t command = at + start.size();
    return base::cat(line.substr(0, command), text::mask_strictly("command", line.substr(command)));
  }
  return std::string(line);
}

std::string mask_line(std::string_view line, const text::KnownSecrets& known) {
  return text::mask_text(text::mask_fragments(known.mask(without_arguments(line))));
}

}  // namespace

std::string without_secrets(std::string_view text, const text::KnownSecrets& known) {
  if (base::trim(text).starts_with('<')) {
    if (const auto document = xml::Document::parse(text, {}, xml::Text::kKeep)) {
      text::mask_xml(document->root());
      return document->compact() + "\n";
    }
  }
  std::string out;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    out += base::cat(mask_line(text.substr(0, end), known), "\n");
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

}  // namespace systole::crmd::config_command
