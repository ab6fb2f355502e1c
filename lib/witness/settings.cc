#include "lib/witness/settings.h"

#include <unistd.h>
#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>

#include "lib/model/word_record.h"
#include "lib/witness/board.h"

namespace systole::witness {
namespace {

struct SettingsWords {
  std::string id;
  std::string urls;
  std::string host;
};

constexpr std::string_view kSettingsVersion = "systole-witness-settings-1";
constexpr auto kSettingsFields = std::to_array<model::WordField<SettingsWords>>({
    {.name = "id", .text = &SettingsWords::id},
    {.name = "urls", .text = &SettingsWords::urls},
    {.name = "host", .text = &SettingsWords::host},
});

}  // namespace

std::string to_text(const Settings& settings) {
  return model::write_words<SettingsWords>(
             kSettingsVersion, kSettingsFields,
             {settings.id, base::join(settings.urls, ","), settings.host}) +
         "\n";
}

base::Result<Settings> parse_settings(std::string_view text) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  const auto words = model::read_words<SettingsWords>(kSettingsVersion, kSettingsFields, text);
  if (!words) {
    return {base::Errc::kVersion,
            base::cat("the settings of the witness do not begin with ", kSettingsVersion)};
  }
  if (words->id.empty() ||
      !std::ranges::all_of(words->id, [](unsigned char c) { return std::isalnum(c) != 0; })) {
    return {base::Errc::kInvalidArgument,
            "the settings of the witness need an id of letters and digits"};
  }
  Settings settings{.id = words->id, .host = words->host};
  for (const std::string_view url : base::split(words->urls, ",")) {
    if (!url.starts_with("https://") && !url.starts_with("http://")) {
      return {base::Errc::kInvalidArgument,
              base::cat("the witness's URL '", url, "' must begin with https:// or http://")};
    }
    settings.urls.emplace_back(url);
  }
  return settings;
}

Credentials credentials_of(std::string_view id) {
  const std::string folder = base::cat("/etc/systole/witness/", id);
  return {folder + "/ca.crt", folder + "/client.crt", folder + "/client.key"};
}

std::string settings_copy_of(std::string_view id) {
  return base::cat("/etc/systole/witness/", id, "/settings");
}

bool is_configured() {
  if (access(std::string(kSettingsPath).c_str(), F_OK) == 0) return true;
  // A failing disk must neither remove a witness nor invent one.
  return errno != ENOENT && access(std::string(kBoardPath).c_str(), F_OK) == 0;
}

}  // namespace systole::witness
