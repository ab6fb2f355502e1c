#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/duration.h"

namespace systole::observer {

using UnitNames = std::set<std::string>;

/// The cluster needs a timeout even if the unit has none.
inline constexpr base::Milliseconds kTimeoutOfUnlimitedUnit = std::chrono::hours(1);

/// A unit of systemd on one node. A unit that does not exist has no relations and is not active.
class Unit {
 public:
  /// `shown` is the output of `systemctl show`.
  explicit Unit(std::string_view shown = "");

  /// Empty if the unit does not have the property.
  std::string value(std::string_view property) const;
  /// For a property that has several lines.
  std::vector<std::string> values(std::string_view property) const;
  /// The units that these properties list. Spaces separate the properties.
  UnitNames related(std::string_view properties) const;

  std::string id() const { return value("Id"); }
  bool is_active() const;
  bool is_enabled() const { return value("UnitFileState") == "enabled"; }
  /// It goes on with its old settings, because it has refused the new ones.
  bool has_failed_reload() const {
    return !value("ReloadResult").empty() && value("ReloadResult") != "success";
  }
  /// A service that only runs /bin/true.
  bool runs_nothing() const;
  bool has_unlimited(std::string_view operation) const;

  /// The timeout that the cluster needs for "start" or "stop", so that systemd gives up first.
  /// Nothing for a kind of unit without timeouts.
  std::optional<base::Milliseconds> needed_timeout(std::string_view operation) const;

 private:
  std::string own_timeout(std::string_view operation) const;

  /// A property such as ExecStop has one entry for each command.
  std::multimap<std::string, std::string, std::less<>> properties_;
};

}  // namespace systole::observer
