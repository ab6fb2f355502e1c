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
  bool has_booted() const { return services_.boots() > 0; }
  Clock& clock() { return clock_; }
  Services& services() { return services_; }
  ExecutorDaemon& executor() { return executor_; }

  /// A kernel event tells the executor that the service has changed.
  void notice_change(const std::string& primitive) {
    const std::string renamed = base::cat(primitive, kRenamedSuffix);
    executor_.resource_changed(services_.monitored_ids().contains(renamed) ? renamed : primitive);
  }

  /// Boots now, unless it runs.
  void boot() {
    if (powered()) return;
    world_.trace(name(), " boots");
    clock_.boot();
    services_.power_on();
    on_boot();
  }
  /// Boots after `delay`, unless it is kept off then.
  void boot_after(Microseconds delay) {
    world_.after(delay, [this] {
      if (!kept_off_) boot();
    });
  }
  /// While it is kept off, only boot() starts it.
  void keep_off(bool kept) { kept_off_ = kept; }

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
  bool kept_off_ = false;
};

}  // namespace systole::simulation
