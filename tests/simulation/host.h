#pragma once

#include <string>
#include <utility>

#include "tests/simulation/executor_daemon.h"
#include "tests/simulation/services.h"
#include "tests/simulation/world.h"

namespace systole::simulation {

/// A machine that runs services: a node of the cluster or a remote node.
class Host {
 public:
  Host(World& world, Audit& audit, std::string name)
      : world_(world),
        clock_(world),
        services_(world, audit, std::move(name)),
        executor_(world, clock_, services_) {}
  virtual ~Host() = default;
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  const std::string& name() const { return services_.host(); }
  bool powered() const { return services_.powered(); }
  Clock& clock() { return clock_; }
  Services& services() { return services_; }
  ExecutorDaemon& executor() { return executor_; }

  /// Boots after `delay`, unless it runs then.
  void boot_after(Microseconds delay) {
    world_.after(delay, [this] {
      if (powered()) return;
      world_.trace(name(), " boots");
      clock_.boot();
      services_.power_on();
      on_boot();
    });
  }

  /// Loses power now, unless it has none, and boots after `down_for`.
  void crash(Microseconds down_for) {
    if (!powered()) return;
    world_.trace(name(), " loses power");
    services_.power_off();
    executor_.lose_power();
    on_power_loss();
    boot_after(down_for);
  }

 protected:
  World& world() const { return world_; }
  virtual void on_boot() = 0;
  virtual void on_power_loss() = 0;

 private:
  World& world_;
  Clock clock_;
  Services services_;
  ExecutorDaemon executor_;
};

}  // namespace systole::simulation
