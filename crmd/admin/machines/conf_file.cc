#include "crmd/admin/machines/conf_file.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/corosync_conf/lines.h"
#include "lib/corosync_conf/parse.h"

namespace systole::crmd::machines {
namespace {

std::string_view indent_of(std::string_view line) {
  return line.substr(0, line.find_first_not_of(" \t"));
}

}  // namespace

base::Result<ConfSection> ConfSection::read(std::string_view text) {
  using corosync_conf::Line;
  if (const auto valid = corosync_conf::parse(text); !valid) return valid.error();
  const auto lines = corosync_conf::read_lines(text);
  if (!lines) return lines.error();
  std::vector<ConfSection> open(1);
  for (const Line& line : *lines) {
    ConfSection entry;
    entry.line_ = base::cat(line.text, "\n");
    entry.name_ = line.name;
    entry.value_ = line.value;
    if (line.kind == Line::Kind::kSection) {
      open.push_back(std::move(entry));
      continue;
    }
    if (line.kind == Line::Kind::kSectionEnd) {
      open.back().closing_line_ = std::move(entry.line_);
      entry = std::move(open.back());
      open.pop_back();
    } else {
      entry.kind_ = line.kind == Line::Kind::kValue ? Kind::kValue : Kind::kComment;
    }
    open.back().entries_.push_back(std::move(entry));
  }
  return std::move(open.front());
}

std::string ConfSection::text() const {
  std::string text = line_;
  for (const ConfSection& entry : entries_) text += entry.text();
  return text + closing_line_;
}

std::string ConfSection::inner_indent() const {
  for (const ConfSection& entry : entries_) {
    if (entry.kind_ != Kind::kComment) return std::string(indent_of(entry.line_));
  }
  return line_.empty() ? "" : base::cat(indent_of(line_), "    ");
}

std::string_view ConfSection::value(std::string_view key) const {
  std::string_view last;
  for (const ConfSection& entry : entries_) {
    if (entry.kind_ == Kind::kValue && entry.name_ == key) last = entry.value_;
  }
  return last;
}

void ConfSection::set(std::string_view key, std::string_view value) {
  if (this->value(key) == value) return;
  ConfSection wanted;
  wanted.kind_ = Kind::kValue;
  wanted.name_ = key;
  wanted.value_ = value;
  wanted.line_ = base::cat(inner_indent(), key, ": ", value, "\n");
  bool is_set = false;
  auto after_values = entries_.begin();
  for (auto entry = entries_.begin(); entry != entries_.end(); ++entry) {
    if (entry->kind_ != Kind::kValue) continue;
    after_values = entry + 1;
    if (entry->name_ != key) continue;
    *entry = wanted;
    is_set = true;
  }
  if (!is_set) entries_.insert(after_values, std::move(wanted));
}

void ConfSection::erase(std::string_view key) {
  std::erase_if(entries_, [&](const ConfSection& entry) {
    return entry.kind_ == Kind::kValue && entry.name_ == key;
  });
}

ConfSection& ConfSection::section(std::string_view name) {
  const std::vector<ConfSection*> found = sections(name);
  return found.empty() ? append_section(name) : *found.front();
}

ConfSection& ConfSection::append_section(std::string_view name) {
  const std::string indent = inner_indent();
  ConfSection& section = entries_.emplace_back();
  section.name_ = name;
  section.line_ = base::cat(indent, name, " {\n");
  section.closing_line_ = indent + "}\n";
  return section;
}

std::vector<ConfSection*> ConfSection::sections(std::string_view name) {
  std::vector<ConfSection*> found;
  for (ConfSection& entry : entries_) {
    if (entry.kind_ == Kind::kSection && entry.name_ == name) found.push_back(&entry);
  }
  return found;
}

void ConfSection::erase_section(const ConfSection* section) {
  entries_.erase(entries_.begin() + (section - entries_.data()));
}

}  // namespace systole::crmd::machines
