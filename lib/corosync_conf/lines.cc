#include "lib/corosync_conf/lines.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "lib/base/strings.h"

namespace systole::corosync_conf {
namespace {

using base::cat;

// Corosync's limit for a key. It also bounds how deep sections nest.
constexpr std::size_t kLongestKey = 255;

struct Section {
  std::string path;  ///< with a dot at its end
  int line = 0;
};

class LineReader {
 public:
  base::Result<void> read_line(std::string_view text) {
    ++line_;
    Line& result = lines_.emplace_back();
    result.text = text;
    const std::string_view line = base::trim(text);
    if (line.empty() || line.front() == '#') return {};
    if (const std::size_t brace = line.find('{'); brace != std::string_view::npos) {
      if (brace + 1 != line.size()) return failure("'{' must be the last character of its line");
      return open(base::trim(line.substr(0, brace)), result);
    }
    if (const std::size_t colon = line.find(':'); colon != std::string_view::npos) {
      result.kind = Line::Kind::kValue;
      result.name = base::trim(line.substr(0, colon));
      if (result.name.empty()) return failure("the name before ':' is missing");
      result.value = base::trim(line.substr(colon + 1));
      result.key = cat(path(), result.name);
      return {};
    }
    if (line != "}") return failure("expected 'name: value', 'name {' or a single '}'");
    if (sections_.empty()) return failure("'}' closes no section");
    result.kind = Line::Kind::kSectionEnd;
    sections_.pop_back();
    return {};
  }

  base::Result<std::vector<Line>> finish() {
    if (sections_.empty()) return std::move(lines_);
    line_ = sections_.back().line;
    return failure("this section has no closing '}'");
  }

 private:
  std::string_view path() const {
    return sections_.empty() ? std::string_view() : sections_.back().path;
  }

  base::Result<void> open(std::string_view name, Line& result) {
    if (name.ends_with(':')) name = base::trim(name.substr(0, name.size() - 1));
    if (name.empty()) return failure("the section's name must be on the same line as '{'");
    std::string inner = cat(path(), name, ".");
    if (inner.size() > kLongestKey) return failure("the section's name is too long");
    if (inner == "nodelist.node.") inner += cat(nodes_++, ".");
    sections_.push_back({std::move(inner), line_});
    result.kind = Line::Kind::kSection;
    result.name = name;
    return {};
  }

  base::Error failure(std::string_view what) const {
    return {base::Errc::kInvalidArgument, cat("line ", line_, ": ", what)};
  }

  std::vector<Line> lines_;
  std::vector<Section> sections_;
  int line_ = 0;
  int nodes_ = 0;
};

}  // namespace

base::Result<std::vector<Line>> read_lines(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF") || text.find('\0') != std::string_view::npos) {
    return {base::Errc::kInvalidArgument,
            "the file has a byte order mark or NUL bytes, which Corosync does not read; "
            "save it as plain UTF-8"};
  }
  LineReader reader;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    if (const auto read = reader.read_line(text.substr(0, end)); !read) return read.error();
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return reader.finish();
}

}  // namespace systole::corosync_conf
