#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"

/// Kernel settings that several resources may need at the same time. The first holder saves the
/// original value and the last one restores it.
///
/// The file "systole-settings" in the state directory records this. Its first line is
/// "systole-settings 1". Each other line is "KEY ORIGINAL VALUE HOLDER...".
namespace systole::native {

struct Setting {
  /// A path below /proc/sys, or "link/NAME" for whether an interface is up (1) or down (0).
  std::string key;
  std::string value;
  /// Other values that serve the same purpose and are left as they are, separated by spaces.
  std::string_view also_accepted = {};
};

struct SettingsHolder {
  std::string state_directory;
  std::string name;  ///< unique for the resource
};

/// Applies the settings. The original values are saved first, so release_settings() also undoes an
/// interrupted call.
base::Result<void> hold_settings(const SettingsHolder& holder,
                                 const std::vector<Setting>& settings);

/// Gives up all settings of the holder. A value that somebody else has changed since is kept.
base::Result<void> release_settings(const SettingsHolder& holder);

/// Fails with a message that names the first setting that the kernel does not have.
base::Result<void> check_settings(const std::vector<Setting>& settings);

}  // namespace systole::native
