#pragma once

#include <string>
#include <string_view>

namespace systole::mirror {

/// The loaded DRBD module.
struct Driver {
  std::string version{};  ///< of its interface
  /// DRBD 9 can offer the interface of 8.4, and then has its real version here.
  std::string core{};

  /// Whether the agent can read its state.
  bool is_usable() const { return version.starts_with("8.4."); }
  /// Its real version; empty for the driver with which the write rule was tested.
  std::string untested_name() const;
};

/// Reads the text of /proc/drbd.
Driver parse_driver(std::string_view text);

}  // namespace systole::mirror
