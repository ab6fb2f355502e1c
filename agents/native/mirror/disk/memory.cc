#include "agents/native/mirror/disk/memory.h"

#include <sys/stat.h>

#include <array>
#include <filesystem>

#include "agents/native/common/small_file.h"
#include "agents/native/mirror/control/disk_facts.h"
#include "agents/native/mirror/control/resource_syntax.h"
#include "agents/native/mirror/control/resource_text.h"
#include "agents/native/mirror/control/settings.h"
#include "lib/model/word_record.h"
#include "lib/witness/state_folder.h"

namespace systole::mirror {
namespace {

constexpr std::string_view kDiskRecordVersion = "systole-mirror-disk-1";
constexpr auto kDiskRecordFields = std::to_array<model::WordField<DiskRecord>>({
    {.name = "copy", .text = &DiskRecord::copy},
    {.name = "kind", .text = &DiskRecord::kind},
    {.name = "serial", .text = &DiskRecord::serial},
    {.name = "place", .text = &DiskRecord::place},
    {.name = "twin", .flag = &DiskRecord::has_twin},
    {.name = "first-name", .text = &DiskRecord::first_name},
});

std::string seal_path(const std::string& mirror) {
  return disk_record_path(mirror) + "-seal-1";
}

base::Result<std::string> read_if_present(const std::string& path) {
  auto text = process::read_file(path);
  if (!text && text.error().code == base::Errc::kNoSuchFile) return std::string();
  return text;
}

base::Error unknown_format(const std::string& path) {
  return {base::Errc::kVersion, path + " is damaged or from a later release"};
}

}  // namespace

std::string count_path(const std::string& mirror) {
  return disk_record_path(mirror) + "-count";
}

std::vector<std::string> list_resources() {
  std::vector<std::string> names;
  std::error_code ignored;
  for (const auto& file : std::filesystem::directory_iterator(kResourceFolder, ignored)) {
    const std::string name = file.path().stem();
    if (file.path() != resource_path(name) || !is_mirror_name(name)) continue;
    if (find_resource(process::read_file(file.path()).value_or(""), name)) names.push_back(name);
  }
  return names;
}

std::map<std::string, std::string> read_owners() {
  std::map<std::string, std::string> owners;
  for (const std::string& name : list_resources())
    owners.emplace(parse_uuid_file(process::read_file(uuid_path(name)).value_or("")), name);
  owners.erase("");
  return owners;
}

base::Result<DiskKnowledge> read_knowledge(const std::string& mirror) {
  const auto uuid = read_if_present(uuid_path(mirror));
  const auto record = uuid ? read_if_present(disk_record_path(mirror)) : uuid;
  const auto seal = record ? read_if_present(seal_path(mirror)) : record;
  if (!seal) return seal.error();
  DiskKnowledge known{
      .file_system = parse_uuid_file(*uuid),
      .record = model::read_words<DiskRecord>(kDiskRecordVersion, kDiskRecordFields, *record),
      .seal = *seal,
      .has_run_since_boot = process::read_file(run_path(mirror, "has-run-1")).ok()};
  if (!uuid->empty() && known.file_system.empty()) return unknown_format(uuid_path(mirror));
  if (!record->empty() && !known.record) return unknown_format(disk_record_path(mirror));
  for (const auto& [file_system, owner] : read_owners()) {
    if (owner != mirror) known.other_file_systems.insert(file_system);
  }
  return known;
}

base::Result<void> store_record(const std::string& mirror, const DiskRecord& record) {
  return witness::store_state(
      disk_record_path(mirror),
      model::write_words<DiskRecord>(kDiskRecordVersion, kDiskRecordFields, record) + "\n");
}

base::Result<void> store_uuid(const std::string& mirror, const std::string& uuid) {
  return witness::store_state(uuid_path(mirror), uuid_file_text(uuid));
}

base::Result<void> store_seal(const std::string& mirror, const std::string& digest) {
  return digest.empty() ? witness::erase_state(seal_path(mirror))
                        : witness::store_state(seal_path(mirror), digest);
}

base::Result<void> store_resource_text(const std::string& mirror, const std::string& text) {
  std::error_code ignored;
  const std::string file = std::filesystem::canonical(resource_path(mirror), ignored);
  struct stat status {};
  const mode_t mode = stat(file.c_str(), &status) == 0 ? status.st_mode & 0777 : 0600;
  return process::replace_file(file, text, {.mode = mode, .sync = true});
}

base::Result<void> note_run(const std::string& mirror) {
  return native::replace_file(run_path(mirror, "has-run-1"), "");
}

base::Result<void> store_finding(const std::string& mirror, const model::MirrorReport& finding) {
  return native::replace_file(run_path(mirror, "disk"), model::to_text(finding));
}

model::MirrorReport read_finding(const std::string& mirror) {
  return model::parse_mirror_report(native::read_file(run_path(mirror, "disk")).value_or(""))
      .value_or(model::MirrorReport());
}

}  // namespace systole::mirror
