#include "agents/native/filesystem/record.h"

#include <libmount/libmount.h>
#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>
#include <vector>
#include "agents/native/common/small_file.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"

namespace systole::native::filesystem {
namespace {

constexpr std::string_view kVersion1 = "systole-filesystem 1";
constexpr std::string_view kVersion2 = "systole-filesystem 2";

using Lines = std::vector<std::string_view>;

std::string converted(char* (*convert)(const char*), std::string_view text) {
  const std::unique_ptr<char, void (*)(void*)> result(convert(std::string(text).c_str()),
                                                      std::free);
  return result ? result.get() : "";
}

/// Removes the first word and its space from `text`, and returns the word.
std::string_view take_word(std::string_view& text) {
  const std::string_view word = text.substr(0, text.find(' '));
  text.remove_prefix(std::min(text.size(), word.size() + 1));
  return word;
}

template <typename Number>
void set_number(Number& field, std::string_view text) {
  field = base::parse_integer<Number>(text).value_or(0);
}

/// After the version come the parameters, "ID NUMBER TYPE ROOT SOURCE", and "NUMBER PATH" of a disk
/// or "-". Nothing is escaped.
Record parse_version_1(const Lines& lines) {
  Record record;
  if (lines.size() != 4) return record;
  record.parameters = lines[1];
  std::string_view mount = lines[2];
  set_number(record.mount.id, take_word(mount));
  set_number(record.mount.number, take_word(mount));
  record.mount.type = take_word(mount);
  const size_t space = mount.rfind(' ');
  record.mount.root = mount.substr(0, space);
  record.mount.source = mount.substr(space + 1);
  std::string_view disk = lines[3];
  set_number(record.disk, take_word(disk));
  return record;
}

Record parse_version_2(const Lines& lines) {
  std::map<std::string_view, std::string> values;
  for (std::string_view line : lines) {
    const std::string_view key = take_word(line);
    values[key] = converted(mnt_unmangle, line);
  }
  Record record;
  record.parameters = values["parameters"];
  set_number(record.mount.id, values["id"]);
  set_number(record.mount.number, values["number"]);
  record.mount.type = values["type"];
  record.mount.root = values["root"];
  record.mount.source = values["source"];
  set_number(record.mount.subvolume, values["subvolume"]);
  set_number(record.stamp.unique_id, values["unique-id"]);
  set_number(record.stamp.inode, values["inode"]);
  set_number(record.stamp.device, values["device"]);
  set_number(record.disk, values["disk"]);
  set_number(record.sequence, values["sequence"]);
  set_number(record.superblock, values["superblock"]);
  for (const std::string_view pair : base::split(values["earlier"], ",")) {
    const Lines numbers = base::split(pair, ":");
    if (numbers.size() != 2) continue;
    if (const auto id = base::parse_integer<int>(numbers[0]))
      set_number(record.earlier[*id], numbers[1]);
  }
  return record;
}

std::string state_path(const Call& call) {
  return call.state_file("filesystem");
}

}  // namespace

std::string format_record(const Record& record) {
  std::string text = base::cat(kVersion2, "\n");
  const auto add = [&](std::string_view key, const auto& value) {
    text += base::cat(key, " ", converted(mnt_mangle, base::cat(value)), "\n");
  };
  add("parameters", record.parameters);
  add("id", record.mount.id);
  add("number", record.mount.number);
  add("type", record.mount.type);
  add("root", record.mount.root);
  add("source", record.mount.source);
  add("subvolume", record.mount.subvolume);
  add("unique-id", record.stamp.unique_id);
  add("inode", record.stamp.inode);
  add("device", record.stamp.device);
  add("disk", record.disk);
  add("sequence", record.sequence);
  add("superblock", record.superblock);
  std::vector<std::string> earlier;
  earlier.reserve(record.earlier.size());
  for (const auto& [id, subvolume] : record.earlier)
    earlier.push_back(base::cat(id, ":", subvolume));
  add("earlier", base::join(earlier, ","));
  return text;
}

std::optional<Record> parse_record(std::string_view text) {
  const Lines lines = base::split(text, "\n");
  if (lines.empty() || (lines[0] != kVersion1 && lines[0] != kVersion2)) return std::nullopt;
  Record record = lines[0] == kVersion1 ? parse_version_1(lines) : parse_version_2(lines);
  if (record.mount.number == 0 || record.mount.type.empty()) return std::nullopt;
  return record;
}

std::string parameters_of(const Call& call, const Config& config) {
  return base::cat(config.device, " ", call.text("directory"));
}

std::optional<Record> read_record(const Call& call, const Config& config) {
  std::optional<Record> record = parse_record(read_file(state_path(call)).value_or(""));
  // Version 1 has the resolved directory, which changes with a symbolic link.
  if (record && record->parameters != parameters_of(call, config) &&
      record->parameters != base::cat(config.device, " ", config.directory)) {
    return std::nullopt;
  }
  return record;
}

void write_record(const Call& call, const Record& record) {
  const std::string text = format_record(record);
  if (read_file(state_path(call)).value_or("") == text) return;
  if (const auto done = replace_file(state_path(call), text); !done) {
    base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
  }
}

base::Result<void> remove_record(const Call& call) {
  return remove_file(state_path(call));
}

std::set<int> mounts_of_other_resources(const Call& call, const Mounts& table) {
  std::set<int> ids;
  for (const std::string& name : entries_of(call.state_directory())) {
    const std::string path = base::cat(call.state_directory(), "/", name);
    if (!name.starts_with("systole-filesystem-") || path == state_path(call)) continue;
    const std::optional<Record> other = parse_record(read_file(path).value_or(""));
    if (!other || (other->disk == 0 && other->mount.type != "btrfs")) continue;
    const Mount* mount = find_mount(table, other->mount.id);
    if (mount != nullptr && mount->number == other->mount.number &&
        mount->root == other->mount.root) {
      ids.insert(mount->id);
    }
  }
  return ids;
}

std::set<int> earlier_mounts(const Record& record, const Mounts& table) {
  std::set<int> ids;
  for (const auto& [id, subvolume] : record.earlier) {
    const Mount* mount = find_mount(table, id);
    if (mount != nullptr && mount->subvolume == subvolume) ids.insert(id);
  }
  return ids;
}

}  // namespace systole::native::filesystem
