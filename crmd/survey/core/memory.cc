#include "crmd/survey/core/memory.h"

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"
#include "lib/model/rows.h"

namespace systole::observer {
namespace {

constexpr std::string_view kMemoryFormat = "observer-memory,";
constexpr std::string_view kMemoryHeading = "observer-memory,1";
/// Settings and programs get more room, so that a flood of documents cannot push them out.
constexpr std::size_t kRoomForSettings = 1000;

void add_bounded(std::string_view path, const std::string& member, Usage::Paths& paths) {
  const std::size_t limit =
      kMostFiles + (lies_in_any(path, "/etc /usr/lib") ? kRoomForSettings : 0);
  if (paths.size() < limit) paths.emplace(path, member);
}

}  // namespace

void Usage::note(std::string_view path, Access access, const std::string& member) {
  if (written.contains(path) || (access == Access::kRead && read.contains(path))) return;
  const PathClass kind = classify(path);
  if (kind == PathClass::kLog && access == Access::kWrite)
    add_bounded(folder_of(path), member, log_folders);
  if (kind != PathClass::kOrdinary && kind != PathClass::kTable) return;
  // A program that rewrites its settings still needs the same ones on the standby.
  if (access == Access::kRead || lies_in(path, "/etc")) return add_bounded(path, member, read);
  read.erase(std::string(path));
  add_bounded(path, member, written);
}

void Usage::merge(const Usage& other, const std::string& member) {
  for (const auto& each : other.written) note(each.first, Access::kWrite, member);
  for (const auto& each : other.read) note(each.first, Access::kRead, member);
  for (const auto& each : other.log_folders) add_bounded(each.first, member, log_folders);
}

std::string to_text(const Memory& memory) {
  std::string text(kMemoryHeading);
  const auto append = [&](std::string_view kind, const Usage::Paths& paths) {
    for (const auto& [path, member] : paths) model::append_row({kind, path, member}, text);
  };
  append("read", memory.usage.read);
  append("written", memory.usage.written);
  append("logs", memory.usage.log_folders);
  for (const auto& [name, since] : memory.differing_since)
    model::append_row({"package", name, base::cat(since)}, text);
  for (const auto& [name, each] : memory.passwords)
    model::append_row({"password", name, each.day, each.fingerprint, base::cat(each.changes)},
                      text);
  return text;
}

base::Result<Memory> parse_memory(std::string_view text) {
  if (text.starts_with(kMemoryFormat) &&
      text.substr(0, text.find_first_of(" \r\n")) != kMemoryHeading)
    return {base::Errc::kVersion, "a later release has written it"};
  Memory memory;
  for (const std::string_view each : model::rows_after(kMemoryHeading, text)) {
    const model::Row row(each);
    if (row[0] == "read") memory.usage.note(row[1], Access::kRead, row[2]);
    if (row[0] == "written") memory.usage.note(row[1], Access::kWrite, row[2]);
    if (row[0] == "logs") add_bounded(row[1], row[2], memory.usage.log_folders);
    if (const auto since = base::parse_integer<UnixTime>(row[2]); since && row[0] == "package")
      memory.differing_since[row[1]] = *since;
    if (row[0] == "password")
      memory.passwords[row[1]] = {row[2], row[3], base::parse_integer<int>(row[4]).value_or(0)};
  }
  return memory;
}

}  // namespace systole::observer
