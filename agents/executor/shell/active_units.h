#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "agents/executor/shell/bus_connection.h"

namespace systole::executor {

/// Knows which of some units of systemd are active, without polling and without privileges. While
/// there is no system bus, none is.
class ActiveUnits {
 public:
  /// `loop` outlives this, and calls `changed`.
  ActiveUnits(daemon::EventLoop& loop, std::function<void()> changed)
      : loop_(loop), changed_(std::move(changed)) {}

  /// Replaces the units that are followed.
  void follow(std::set<std::string> units);
  bool is_active(const std::string& unit) const;
  /// Whether systemd is starting or stopping the unit, which also counts as active.
  bool is_changing(const std::string& unit) const;

 private:
  enum class State : std::uint8_t { kDown, kChanging, kUp };

  State state_of(const std::string& unit) const;
  void connect();
  void connect_later();
  void ask_state(const std::string& unit);
  void note_state(const std::string& path, const std::string& state);

  daemon::EventLoop& loop_;
  std::function<void()> changed_;
  std::set<std::string> units_;
  std::map<std::string, std::string> paths_;  ///< of the units' objects; aliases share one
  std::map<std::string, State> states_;       ///< by path
  daemon::Timer next_attempt_;
  std::unique_ptr<BusConnection> bus_;
};

}  // namespace systole::executor
