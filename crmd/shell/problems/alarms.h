#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>

#include "crmd/shell/problems/announcements.h"
#include "policy/view/view.h"

/// Which problems of the status are announced, and when they count as ended.
namespace systole::crmd::problems {

/// The task of a service that runs but cannot serve. Only the history gets it, because its cause
/// has an alert.
inline constexpr std::string_view kCannotServe = "cannot-serve";

struct Alarm {
  std::string node{};
  std::string text{};
  std::string summary{};      ///< the text without its advice, for the all-clear
  std::string unavailable{};  ///< see Announcement
  /// It follows from planned work, or from a fault that has its own alert. It is not announced, but
  /// an earlier announcement stays in force.
  bool is_expected = false;
};

std::map<Key, Alarm> find_alarms(const policy::view::View& view);

/// Whether the view would list the problem if it still existed. `node` is where it began.
bool would_be_seen(const policy::view::View& view, const Key& key, const std::string& node);

/// How long a problem must last, or be gone, before that is announced.
std::chrono::seconds delay_of(const Key& key);

}  // namespace systole::crmd::problems
