#include "agents/native/mirror/agent/package_upgrade.h"

#include <glob.h>
#include <unistd.h>

#include <filesystem>
#include <span>
#include <string>

#include "agents/native/mirror/control/drbdadm.h"
#include "agents/native/mirror/control/private_text.h"
#include "agents/native/mirror/control/resource_syntax.h"
#include "agents/native/mirror/control/resource_text.h"
#include "agents/native/mirror/control/run_lock.h"
#include "agents/native/mirror/control/settings.h"
#include "agents/native/mirror/disk/memory.h"
#include "lib/process/file.h"
#include "lib/witness/state_folder.h"

namespace systole::mirror {
namespace {

constexpr const char* kCommonCopiedPath = "/var/lib/systole/mirror-disks/common-copied-1";

/// The first of /etc/drbd.conf and the files that it includes that has a section `common`.
/// `drbdadm dump` would fail after an error in any file.
std::string read_common_file() {
  std::string main = process::read_file("/etc/drbd.conf").value_or("");
  if (!sections_in(main, "common").empty()) return main;
  std::string found;
  for (const Statement& each : statements_in(main)) {
    if (each.keyword() != "include") continue;
    glob_t paths{};
    glob((std::filesystem::path("/etc") / each.words.back()).c_str(), 0, nullptr, &paths);
    for (const char* path : std::span(paths.gl_pathv, paths.gl_pathc)) {
      if (sections_in(found, "common").empty()) found = process::read_file(path).value_or("");
    }
    globfree(&paths);
  }
  return found;
}

base::Result<void> copy_common_settings(const std::string& mirror, const std::string& shared) {
  const auto lock = lock_run_file(mirror, "lock");
  if (!lock) return lock.error();
  const std::string text = process::read_file(resource_path(mirror)).value_or("");
  // A mirror of release 0.4 needs the settings once it is converted.
  if (!has_own_handler(text, mirror) && text.find(kResourceHeading) == std::string::npos) return {};
  const std::string changed = with_common_settings(text, mirror, shared);
  return changed == text ? base::Result<void>() : store_resource_text(mirror, changed);
}

base::Result<void> make_private(const std::string& mirror) {
  const auto settings = read_settings(mirror);
  if (!settings) return {};
  const base::Result<void> done = update_private_file(mirror);
  return done ? register_private_file(mirror, settings->minor.value_or(0)) : done;
}

}  // namespace

base::Result<void> adopt_mirrors() {
  base::Result<void> result;
  const auto note = [&](const base::Result<void>& done) {
    if (!done) result = done;
  };
  if (access(kCommonCopiedPath, F_OK) != 0) {
    const std::string shared = read_common_file();
    for (const std::string& mirror : list_resources()) note(copy_common_settings(mirror, shared));
    if (result) result = witness::store_state(kCommonCopiedPath, "");
  }
  for (const std::string& mirror : list_resources()) note(make_private(mirror));
  return result;
}

}  // namespace systole::mirror
