#include "agents/native/lvs/control/records.h"

#include "agents/native/lvs/table/words.h"
#include "lib/base/strings.h"

namespace systole::lvs {
namespace {

constexpr std::string_view kFormatName = "systole-lvs ";
constexpr std::string_view kFirstLine = "systole-lvs 1\n";
constexpr std::string_view kLastLine = "\nend\n";

void append_field(std::string& text, std::string_view field) {
  for (const char character : field) {
    if (character == '\t') {
      text += "\\t";
    } else if (character == '\n') {
      text += "\\n";
    } else {
      text.append(character == '\\' ? 2 : 1, character);
    }
  }
}

}  // namespace

std::string encode_records(const Records& records) {
  std::string text(kFirstLine);
  for (const Record& record : records) {
    for (const std::string& field : record) {
      append_field(text, field);
      text += &field == &record.back() ? '\n' : '\t';
    }
  }
  return text.append(kLastLine.substr(1));
}

base::Result<Records> decode_records(std::string_view text) {
  const base::Error damaged{base::Errc::kProtocol, "the data is incomplete or damaged"};
  if (!text.starts_with(kFormatName) || !text.ends_with(kLastLine)) return damaged;
  if (!text.starts_with(kFirstLine)) {
    return {base::Errc::kVersion,
            base::cat("the format ", in_quotes(text.substr(0, text.find('\n'))),
                      " belongs to a newer release of Systole")};
  }
  std::vector<std::string_view> lines = base::split(text.substr(kFirstLine.size()), "\n");
  lines.pop_back();
  Records records;
  for (const std::string_view line : lines) {
    Record& record = records.emplace_back();
    for (std::size_t begin = 0; begin <= line.size();) {
      const std::size_t end = std::min(line.find('\t', begin), line.size());
      auto field = resolve_escapes(line.substr(begin, end - begin));
      if (!field) return damaged;
      record.push_back(*std::move(field));
      begin = end + 1;
    }
  }
  return records;
}

}  // namespace systole::lvs
