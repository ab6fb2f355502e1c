#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tests/simulation/installation.h"

namespace systole::simulation {

/// When each service really ran, for comparison with the history.
class ServiceTruth {
 public:
  using Subject = std::pair<std::string, bool>;  ///< a primitive, and whether its promoted role

  enum class State : std::uint8_t {
    kUp,
    kDown,
    /// The cluster cannot know the truth: the service has died since its last monitor, a monitor
    /// has failed although it runs, or it runs only on nodes that are cut off.
    kHidden,
  };
  struct Change {
    Microseconds at{};
    State state = State::kDown;
    bool by_fault = false;  ///< it went down through a failed agent or a loss of power
  };
  struct Span {
    Microseconds begin{};
    Microseconds end{};
  };

  explicit ServiceTruth(Installation& at) : at_(at) {}

  /// Call it after each event.
  void follow();

  const std::map<Subject, std::vector<Change>>& changes() const { return changes_; }
  /// The times in which results could be held up: a daemon was dead or hung, or a ring was broken.
  const std::vector<Span>& delays() const { return delays_; }
  /// For how long controllers have hung, in all.
  Microseconds hang_time() const;
  /// The times in which the host was off, cut off from some node, or without a working controller.
  std::vector<Span> troubles(const std::string& host) const;

 private:
  bool is_delayed() const;
  bool is_in_trouble(Host& host) const;
  bool is_in_touch(Host& host) const;
  Change state_of(const Subject& subject, const std::vector<Host*>& hosts,
                  const std::vector<bool>& in_touch) const;

  Installation& at_;
  std::map<Subject, std::vector<Change>> changes_;
  std::vector<Span> delays_;
  std::vector<Span> hangs_;
  std::map<std::string, std::vector<Span>> troubles_;
  std::uint64_t service_changes_ = 0;
  std::vector<bool> in_touch_;  ///< by host
};

}  // namespace systole::simulation
