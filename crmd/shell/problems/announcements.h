#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

/// The record of the problems for which an alert was sent. Every node has a copy, so that a new DC
/// neither repeats an alert nor forgets an all-clear (decision 0063).
namespace systole::crmd::problems {

/// What stays the same while a problem lasts. A field that can change meanwhile is empty.
struct Key {
  std::string task;     ///< of its alert: "mirror-low-space"
  std::string owner{};  ///< a service, a mirror, or a resource outside of the services
  std::string node{};
  std::string rule{};  ///< this and the subject are those of a finding
  std::string subject{};

  bool operator==(const Key&) const = default;
  bool operator<(const Key& other) const;
};

struct Announcement {
  /// In seconds since the epoch, but always above the previous one of the same key.
  std::int64_t version = 0;
  /// An ended entry has no further fields. It overrides the copies of nodes that were away.
  bool has_ended = false;
  std::string node{};         ///< on which the problem began
  std::string summary{};      ///< for the all-clear
  std::string unavailable{};  ///< history::Notice::unavailable, separated by blanks

  bool operator==(const Announcement&) const = default;
};

using Announcements = std::map<Key, Announcement>;

/// Takes the later entry of each key. The order of several merges does not matter.
void merge(const Announcements& other, Announcements& into);

/// Drops the ended entries that are a day older than the latest one, except for the last hundred.
void drop_old(Announcements& announcements);

/// One line of text; empty if there is no entry.
std::string announcements_value(const Announcements& announcements);
/// Empty for a text of another version.
Announcements parse_announcements(std::string_view value);
bool is_of_other_version(std::string_view value);

}  // namespace systole::crmd::problems
