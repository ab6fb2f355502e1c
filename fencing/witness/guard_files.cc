#include "fencing/witness/guard_files.h"

#include <filesystem>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/process/boot_clock.h"
#include "lib/process/file.h"
#include "lib/witness/state_folder.h"

namespace systole::witness {
namespace {

std::string promises_path() {
  return base::cat(kStateFolder, "/promises");
}

}  // namespace

base::Result<Settings> read_settings(const std::string& path) {
  const auto text = process::read_file(path);
  return text ? parse_settings(*text) : text.error();
}

base::Result<Promises> read_promises() {
  const auto text = process::read_file(promises_path());
  if (!text)
    return text.error().code == base::Errc::kNoSuchFile ? base::Result<Promises>(Promises())
                                                        : text.error();
  if (const std::optional<Promises> promises = parse_promises(*text)) return *promises;
  return {base::Errc::kVersion, promises_path() + " is damaged, or has a later format"};
}

void GuardFiles::follow(const Promises& promises, const std::string& successor) {
  if (!successor.empty() && succession_.from != settings_.id) {
    succession_ = {settings_.id, successor};
    next_job_ = {};
  }
  const auto now = process::time_since_boot();
  const bool is_urgent = saved_ && saved_ != promises;
  if (is_busy_ || is_removed_ || (now < next_job_ && !is_urgent)) return;
  is_busy_ = true;
  next_job_ = now + std::chrono::seconds(1);
  if (is_urgent) saved_.reset();
  thread_.loop().post(
      [this, succession = succession_, unsaved = saved_ ? std::nullopt : std::optional(promises)] {
        main_.post([this, findings = work(unsaved, succession)] { take(findings); });
      });
}

GuardFiles::Findings GuardFiles::work(const std::optional<Promises>& promises,
                                      const Succession& succession) {
  Findings findings;
  if (!is_configured()) {
    std::error_code ignored;
    std::filesystem::remove_all(kStateFolder, ignored);
    findings.is_removed = true;
    return findings;
  }
  auto settings = read_settings(std::string(kSettingsPath));
  if (settings && settings->id == succession.from) {
    settings = read_settings(settings_copy_of(succession.to));
    // After a failure, the next job tries again.
    if (settings) static_cast<void>(store_state(std::string(kSettingsPath), to_text(*settings)));
  }
  if (settings) findings.settings = *settings;
  const auto stored =
      promises ? store_state(promises_path(), to_text(*promises) + "\n") : base::Result<void>();
  if (stored) findings.saved = promises;
  if (!stored || !settings) findings.error = (stored ? settings.error() : stored.error()).message;
  return findings;
}

void GuardFiles::take(const Findings& findings) {
  is_busy_ = false;
  if (findings.saved) saved_ = findings.saved;
  if (findings.settings) settings_ = *findings.settings;
  is_removed_ = findings.is_removed;
  if (std::exchange(error_, findings.error) != findings.error && !error_.empty())
    base::log(base::LogLevel::kError, error_);
  changed_();
}

}  // namespace systole::witness
