#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/duration.h"
#include "lib/base/result.h"

namespace systole::crmd::facts {

/// The settings file of sbd, such as /etc/default/sbd.
std::string sbd_path();

/// The timeouts in the header of an sbd disk. They override those of the settings file.
struct SbdHeader {
  std::string device;
  base::Milliseconds watchdog{};
  base::Milliseconds msgwait{};
};

/// The settings of sbd(8), with its defaults.
struct SbdSettings {
  std::vector<std::string> devices;  ///< SBD_DEVICE; empty for diskless sbd
  std::string watchdog_device = "/dev/watchdog";
  base::Milliseconds watchdog_timeout{5000};
  std::vector<SbdHeader> headers;  ///< of the devices that could be read
  bool follows_cluster = true;     ///< SBD_PACEMAKER
};

/// Reads /etc/default/sbd the way systemd does (EnvironmentFile= in systemd.exec(5)): a comment
/// needs a line of its own, and the last assignment wins. kInvalidArgument, with the line, for a
/// setting that systemd would ignore or that has a bad value.
base::Result<SbdSettings> parse_sbd_settings(std::string_view text);

/// Reads the output of `sbd -d DEVICE dump`; nothing if a timeout is missing.
std::optional<SbdHeader> parse_sbd_header(std::string_view device, std::string_view dump);

}  // namespace systole::crmd::facts
