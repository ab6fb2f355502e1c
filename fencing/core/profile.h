#pragma once

#include <array>
#include <string_view>

#include "fencing/core/device.h"

namespace systole::fencing {

/// What the cluster expects of a fence device (decision 0059). Each value has a default by agent,
/// which a meta attribute of the device overrides.

inline constexpr std::string_view kAnswerTimeSetting = "fence-answer-time";
inline constexpr std::string_view kPowerOffTimeSetting = "fence-power-off-time";
inline constexpr std::string_view kSessionsSetting = "fence-sessions";
inline constexpr std::string_view kLoginBudgetSetting = "fence-login-budget";
inline constexpr std::array kProfileSettings = {kAnswerTimeSetting, kPowerOffTimeSetting,
                                                kSessionsSetting, kLoginBudgetSetting};

struct Profile {
  milliseconds answer_time{0};  ///< of the action status, with the login
  /// From the start of the agent until the power is gone. Zero if it is not known, and is assumed
  /// to fit into the configured turn.
  milliseconds power_off_time{0};
  int sessions = 0;      ///< how many users the device admits at once; zero if there is no limit
  int login_budget = 0;  ///< so many failed logins in three minutes lock the account; zero: none
  /// The device is a hypervisor. Its agent may report a suspended guest as off.
  bool runs_guests = false;
  milliseconds least_timeout{0};  ///< for switching the power

  bool has_one_session() const { return sessions == 1; }

  /// After this time without an answer, the next level is tried. It covers a retry after
  /// busy_pause().
  milliseconds silence_limit() const;

  /// Between an answer and the next query of a fencing that waits for its turn.
  milliseconds poll_pause() const;

  /// After this time, the query of another node has freed the session.
  milliseconds busy_pause() const;
};

/// Invalid settings are ignored.
Profile profile_of(const Device& device);

/// The timeout for switching the power: the device's own parameter, or else `usual` unless the
/// profile needs more.
milliseconds power_timeout(const Device& device, Action action, milliseconds usual);

/// Whether a target cannot run while the device reports it as off. That is not so for storage, for
/// the watchdog, and for the agents that only observe.
bool switches_power(const Device& device);

}  // namespace systole::fencing
