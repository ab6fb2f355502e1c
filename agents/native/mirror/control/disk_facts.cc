#include "agents/native/mirror/control/disk_facts.h"

#include <array>

#include "agents/native/mirror/control/resource_text.h"
#include "lib/model/word_record.h"

namespace systole::mirror {
namespace {

constexpr std::string_view kUuidVersion = "systole-mirror-uuid-1";
constexpr std::string_view kFactsVersion = "systole-disk-facts-1";
constexpr auto kFactsFields = std::to_array<model::WordField<DiskFacts>>({
    {.name = "path", .text = &DiskFacts::path},
    {.name = "owner", .text = &DiskFacts::owner},
    {.name = "first-name", .text = &DiskFacts::first_name},
    {.name = "proven", .flag = &DiskFacts::is_proven},
    {.name = "older", .flag = &DiskFacts::is_older},
    {.name = "file-system", .text = &DiskFacts::file_system},
    {.name = "volume-name", .text = &DiskFacts::volume_name},
    {.name = "last-directory", .text = &DiskFacts::last_directory},
    {.name = "largest-sector", .number = &DiskFacts::largest_sector},
    {.name = "metadata", .flag = &DiskFacts::has_metadata},
    {.name = "mirror-bytes", .number = &DiskFacts::mirror_bytes},
    {.name = "unused", .flag = &DiskFacts::is_unused},
    {.name = "half-copied", .flag = &DiskFacts::is_half_copied},
    {.name = "outdated", .flag = &DiskFacts::is_outdated},
    {.name = "own-writes", .flag = &DiskFacts::has_own_writes},
});

}  // namespace

std::string to_text(const DiskFacts& facts) {
  return model::write_words<DiskFacts>(kFactsVersion, kFactsFields, facts);
}

std::optional<DiskFacts> parse_disk_facts(std::string_view text) {
  return model::read_words<DiskFacts>(kFactsVersion, kFactsFields, text);
}

std::string uuid_path(std::string_view mirror) {
  return base::cat(kResourceFolder, "/", mirror, ".uuid");
}

std::string uuid_file_text(std::string_view uuid) {
  return base::cat(kUuidVersion, " ", uuid, "\n");
}

std::string parse_uuid_file(std::string_view text) {
  const std::vector<std::string_view> words = base::split(text, " \r\n");
  return words.size() == 2 && words[0] == kUuidVersion ? std::string(words[1]) : "";
}

std::string disk_record_path(std::string_view mirror) {
  return base::cat("/var/lib/systole/mirror-disks/", mirror, ".disk");
}

}  // namespace systole::mirror
