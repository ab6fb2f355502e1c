#pragma once

/// The paths that differ between distributions. cmake/install_paths.cmake has their build options.
/// They are defined in a source file, so that a build with other paths recompiles only that file.
namespace systole::base {

/// The folder of the daemons and their helpers, such as "/usr/lib/pacemaker".
extern const char* const kDaemonDirectory;
/// The same folder relative to the installation prefix, such as "lib/pacemaker".
extern const char* const kRelativeDaemonDirectory;
/// The folder of the services' environment files, such as "/etc/default".
extern const char* const kSettingsDirectory;

}  // namespace systole::base
