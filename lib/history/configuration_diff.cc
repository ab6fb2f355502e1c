#include "lib/history/configuration_diff.h"

#include <string>

#include "lib/base/strings.h"
#include "lib/xml/document.h"
#include "lib/xml/write.h"
#include "lib/xml/xpath.h"

namespace systole::history {
namespace {

constexpr std::string_view kConfiguration = "/cib/configuration";
constexpr std::size_t kBytesMax = std::size_t{256} << 10U;

void add_subtree(DiffHunk& hunk, char sign, xml::Element element) {
  const std::string text = element.is_comment()
                               ? base::cat("<!--", element.text(), "-->")
                               : xml::to_string(element, {.layout = xml::Layout::kIndented});
  for (const std::string_view line : base::split(text, "\n")) {
    hunk.lines.push_back(base::cat(sign, " ", line));
  }
}

void add_tag(DiffHunk& hunk, char sign, xml::Element element) {
  const xml::Document bare = xml::Document::create(element.name());
  for (const xml::Attribute attribute : element.attributes()) {
    bare.root().set_attribute(attribute.name, attribute.value);
  }
  add_subtree(hunk, sign, bare.root());
}

DiffHunk hunk_of(xml::Element before, xml::Element change) {
  DiffHunk hunk{std::string(change.attribute_or("path", "")), {}};
  const std::string_view operation = change.attribute_or("operation", "");
  const xml::Element old = before ? xml::at_path(before, hunk.path) : xml::Element();
  if (operation == "create" && !change.nodes().empty()) {
    const xml::Element created = *change.nodes().begin();
    hunk.path += base::cat("/", created.name());
    if (!created.is_comment() && !created.id().empty()) {
      hunk.path += base::cat("[@id='", created.id(), "']");
    }
    add_subtree(hunk, '+', created);
  } else if (operation == "delete" && old) {
    add_subtree(hunk, '-', old);
  } else if (operation == "delete") {
    hunk.lines.emplace_back("- (deleted)");
  } else if (operation == "move") {
    hunk.lines.push_back(
        base::cat("~ (moved to position ", change.attribute_or("position", ""), ")"));
  } else if (const xml::Element result = change.first_child("change-result")) {
    if (old) add_tag(hunk, '-', old);
    if (result.first_child()) add_tag(hunk, '+', result.first_child());
  }
  return hunk;
}

}  // namespace

std::vector<DiffHunk> configuration_diff(xml::Element before, xml::Element patchset) {
  std::vector<DiffHunk> hunks;
  std::size_t bytes = 0;
  std::size_t omitted = 0;
  for (const xml::Element change : patchset.children("change")) {
    DiffHunk hunk = hunk_of(before, change);
    if (!hunk.path.starts_with(kConfiguration)) continue;
    std::erase_if(hunk.lines, [&](const std::string& line) {
      bytes += line.size();
      return bytes > kBytesMax && ++omitted > 0;
    });
    bytes += hunk.path.size();
    if (!hunk.lines.empty()) hunks.push_back(std::move(hunk));
  }
  if (omitted > 0) {
    hunks.push_back({std::string(kConfiguration),
                     {base::cat("~ (", omitted, " more lines were not recorded)")}});
  }
  return hunks;
}

}  // namespace systole::history
