#include "crmd/admin/cli/config/masking_filter.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/text/masking.h"
#include "lib/xml/document.h"

namespace systole::crmd::config_command {
namespace {

/// A log has fragments of XML, such as `@name="token", @value="x"`, that no parser accepts.
std::string mask_line(std::string_view line) {
  constexpr std::string_view kName = "name=\"";
  constexpr std::string_view kValue = "value=\"";
  std::string out;
  for (std::size_t name = line.find(kName); name != line.npos; name = line.find(kName)) {
    const std::size_t begin = name + kName.size();
    const std::size_t end = std::min(line.find('"', begin), line.size());
    const std::size_t value = line.find(kValue, end);
    const bool is_secret = value < std::min(line.find('>', end), line.find(kName, end)) &&
                           text::is_secret_name(line.substr(begin, end - begin));
    const std::size_t kept = is_secret ? value + kValue.size() : end;
    out += base::cat(line.substr(0, kept), is_secret ? text::kMask : "");
    line.remove_prefix(is_secret ? std::min(line.find('"', kept), line.size()) : kept);
  }
  return text::mask_text(base::cat(out, line));
}

}  // namespace

std::string without_secrets(std::string_view text) {
  if (base::trim(text).starts_with('<')) {
    if (const auto document = xml::Document::parse(text, {}, xml::Text::kKeep)) {
      text::mask_xml(document->root());
      return document->compact() + "\n";
    }
  }
  std::string out;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    out += base::cat(mask_line(text.substr(0, end)), "\n");
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

}  // namespace systole::crmd::config_command
