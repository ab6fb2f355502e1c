#include "agents/native/mirror/control/settings.h"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>

#include "agents/native/common/small_file.h"
#include "lib/model/word_record.h"

namespace systole::mirror {
namespace {

constexpr const char* kRunFolder = "/run/systole-mirrors";
constexpr std::string_view kSettingsEnding = "settings";
constexpr std::string_view kSettingsVersion = "systole-mirror-settings-1";
constexpr auto kSettingsFields = std::to_array<model::WordField<Settings>>({
    {.name = "primitive", .text = &Settings::primitive},
    {.name = "node", .text = &Settings::node},
    {.name = "peer", .text = &Settings::peer},
    {.name = "minor", .number = &Settings::minor},
    {.name = "stall-seconds", .number = &Settings::stall_seconds},
    {.name = "verify-days", .number = &Settings::verify_days},
    {.name = "finds-disk", .flag = &Settings::finds_disk},
});
/// The path of the socket must fit into its address.
constexpr std::size_t kLongestName = 79;

}  // namespace

std::string run_path(std::string_view mirror, std::string_view ending) {
  return base::cat(kRunFolder, "/", mirror, ".", ending);
}

bool is_mirror_name(std::string_view name) {
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.';
  };
  // DRBD's tools take "all" for all resources.
  return !name.empty() && name.size() <= kLongestName && name.front() != '-' && name != "all" &&
         std::ranges::all_of(name, is_allowed);
}

base::Result<Settings> read_settings(std::string_view mirror) {
  const std::string path = run_path(mirror, kSettingsEnding);
  const auto text = native::read_file(path);
  if (!text) return text.error();
  const auto settings = model::read_words<Settings>(kSettingsVersion, kSettingsFields, *text);
  if (settings && settings->minor) return *settings;
  return {base::Errc::kVersion, path + " is damaged or from a later release"};
}

base::Result<void> make_run_folder() {
  // Whoever can reach the socket in this folder can have a stale copy promoted.
  if (mkdir(kRunFolder, 0700) != 0 && errno != EEXIST) {
    return native::system_error(base::cat("create ", kRunFolder), errno);
  }
  return {};
}

base::Result<void> write_settings(std::string_view mirror, const Settings& settings) {
  if (auto made = make_run_folder(); !made) return made;
  return native::replace_file(
      run_path(mirror, kSettingsEnding),
      model::write_words<Settings>(kSettingsVersion, kSettingsFields, settings) + "\n");
}

base::Result<void> remove_settings(std::string_view mirror) {
  return native::remove_file(run_path(mirror, kSettingsEnding));
}

}  // namespace systole::mirror
