#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"

namespace systole::witness {

/// The files with which a node uses a witness. They are the same on both nodes.

/// While this file exists, the guard runs and the mirrors follow the witness's rule. The guard
/// reads it every second. When it is gone, the guard deletes kStateFolder and exits.
inline constexpr std::string_view kSettingsPath = "/etc/systole/witness/settings";
/// Has the guard's promises. It must never be copied to another machine or restored.
inline constexpr std::string_view kStateFolder = "/var/lib/systole/witness";

inline constexpr std::string_view kGuardUnit = "systole-guard.service";
/// Without arguments it is the daemon. With one of these, it prints any error and exits with 1:
///
///     report       prints the model::WitnessReport of this node
///     try FILE     tests whether each URL in FILE accepts reads and writes
///     create FILE  creates the record with nobody's name, unless it exists
///     follow FILE  copies the present record to that of FILE, and names that one as its successor
///     delete FILE  deletes the record
inline constexpr std::string_view kGuardProgram = "/usr/lib/pacemaker/systole-guard";

struct Settings {
  /// Random letters and digits. A record that was lost or deleted is never created again under the
  /// same id. The key in etcd is "/systole/witness/ID".
  std::string id{};
  /// Of the members of one etcd. Without any, the guard is unarmed: it confirms the leases of its
  /// peer, needs none itself, and never lets its node go on alone.
  std::vector<std::string> urls{};
  /// The ssh destination on which Systole has set this etcd up. Empty if others own the etcd.
  std::string host{};

  bool operator==(const Settings&) const = default;
};

/// One line: "systole-witness-settings-1 id=ID urls=URL,URL host=HOST".
std::string to_text(const Settings& settings);
/// Errors: kVersion and kInvalidArgument.
base::Result<Settings> parse_settings(std::string_view text);

/// PEM files in "/etc/systole/witness/ID". The guard uses those that exist.
struct Credentials {
  std::string authority;
  std::string certificate;
  std::string key;
};
Credentials credentials_of(std::string_view id);

/// That folder also has a copy of the settings, from which a guard reads those of a successor.
std::string settings_copy_of(std::string_view id);

/// Whether kSettingsPath exists. If that cannot be determined, whether a guard has run.
bool is_configured();

}  // namespace systole::witness
