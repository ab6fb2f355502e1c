#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "lib/history/source.h"

namespace systole::history {

/// Something that happened to a service on one node.
struct Occasion {
  std::string node{};
  EventId event{};
  Time time{};  ///< when it took effect, which may be long before the event
};

/// Why nobody can tell whether an instance still runs.
struct Doubt {
  /// How the time counts until the doubt ends. A later guess in this list replaces an earlier one.
  enum class Guess : std::uint8_t { kRunning, kUnknown, kEnded };
  enum class Reason : std::uint8_t {
    kOther,
    kUnreachable,  ///< a partition has lost its node, and another one may yet vouch for it
    kConnection,   ///< it is on a remote node whose connection may not be running
  };
  EventId event{};
  Time since{};
  /// If the instance turns out to be gone, it counts as down from this time on.
  std::optional<Time> down_since{};
  Guess guess = Guess::kUnknown;
  Reason reason = Reason::kOther;
  /// When its node came back. The instance may run there until a probe says otherwise.
  std::optional<Time> back_at{};
  bool is_from_gap = false;  ///< nothing but a gap in the history speaks against the instance
};

/// A time in which no instance of a service was known to run, and at whose beginning none could.
struct Downtime {
  Occasion begin;
  std::optional<Time> end{};          ///< absent while it lasts
  std::optional<Occasion> failure{};  ///< the first end of an instance that was not planned
};

/// What is known about the instances of one resource, or of its promoted role. The service is up
/// while any instance surely runs, and unknown while one may. Because periods are compared only at
/// the end, it does not matter in which order different nodes report their instances.
class InstanceLog {
 public:
  struct Summary {
    std::vector<Downtime> downtimes;  ///< in ascending order
    /// It may lie within a downtime. A period that still lasts ends at kLatest.
    Coverage unknown;
  };

  /// `added_at`: when the resource was configured, or kEarliest if that is before the history.
  explicit InstanceLog(Time added_at) : added_at_(added_at) {}

  /// A start has ended. If nothing else is known of the service, it counts only from then on.
  void note_start(Time time);
  void started(const Occasion& begin, Time time);
  /// An instance runs. If that is news, it may have been running since `unseen_since`.
  void found(const std::string& node, Time time, Time unseen_since);
  /// The agent has reported the end of an instance.
  void ended(const Occasion& occasion, bool planned, Time reported_at);
  /// The end that was just reported for the node is a failure, so a stop will follow.
  void note_failure(const std::string& node);
  /// The cluster stops an instance. If its start is not on record, it may have run until `time`.
  void note_stop(const std::string& node, Time time);
  /// An instance may have run in `period` without any event.
  void note_unseen(Period period);
  /// An instance is not there. Unless that is `certain`, found() may correct it.
  void is_gone(const Occasion& occasion, bool certain);

  /// The cluster knows of an instance. It is added if it can be older than the history.
  void presume(const std::string& node);
  /// Whether the cluster knows of instances that the event does not name.
  void note_others(bool exist, Time time);
  /// A decision stops the instance, so it may end without a result.
  void expect_stop(const std::string& node, Time time);

  void doubt(const std::string& node, Doubt doubt);
  /// The node has been working in a partition of its own.
  void vouch(const std::string& node, bool quorate, Time time);
  /// What caused the doubt has not happened. A doubt that follows soon reaches back as far.
  void withdraw_doubt(const std::string& node, Time time);
  /// The instance may have ended in `period`. That counts only if a doubt follows soon.
  void suspect(const std::string& node, Period period);
  /// The node is in the partition with quorum again.
  void note_back(const std::string& node, Time time);

  /// Whether the node has no instance, and has shown that at or after `time`.
  bool has_ended_since(const std::string& node, Time time) const;
  /// Null if there is no instance, or no doubt about it.
  const Doubt* doubt_of(const std::string& node) const;
  std::vector<std::string> nodes() const;
  bool is_up() const;
  bool is_unknown() const;
  bool is_down() const { return known_since_ && !is_up() && !is_unknown(); }
  /// Of a service that is not up: when it last ceased to be sure, and through which failure.
  Doubt last_end() const;
  /// Absent if no event has shown the service running or failing.
  std::optional<Time> known_since() const { return known_since_; }

  Summary summary() const;

 private:
  struct Instance {
    Time since{};
    std::optional<Doubt> doubt{};
    std::optional<Time> stop_ordered_at{};
    std::optional<Period> vouched{};  ///< the last doubt that only its node's membership has ended
  };
  struct End {
    Occasion occasion;
    bool planned = false;
  };
  /// The instances that have ended.
  struct Past {
    std::vector<Period> up;
    std::vector<Period> possible;  ///< no downtime begins in these
    std::vector<Period> unseen;    ///< a downtime goes on through these
    std::vector<End> ends;

    /// Returns the time until which the instance may have run.
    Time close(const Instance& instance, Time sure_until, Time possible_until);
    /// For an instance whose end nobody has reported.
    void close_unreported(const Instance& instance, Occasion occasion);
  };
  /// The latest sign that a node has no instance.
  struct Absence {
    Time time{};
    bool certain = false;
    bool failed = false;
  };

  Time added_at_;
  std::map<std::string, Instance> instances_;  ///< by node; the empty name stands for unnamed ones
  std::map<std::string, Absence> absences_;
  Past past_;
  std::optional<Time> known_since_;
  bool complete_ = false;  ///< no instance is older than the history
};

}  // namespace systole::history
