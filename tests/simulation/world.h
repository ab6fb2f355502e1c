#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "lib/base/strings.h"
#include "tests/simulation/exceptions.h"
#include "tests/simulation/faults.h"
#include "tests/simulation/random.h"
#include "tests/simulation/schedule.h"

namespace systole::simulation {

using std::chrono_literals::operator""us;
using std::chrono_literals::operator""ms;
using std::chrono_literals::operator""s;

/// What all parts of one simulated cluster share: time, chance, the trace and the first violation.
class World {
 public:
  World(std::uint64_t seed, bool verbose)
      : random_(seed), extra_(Random(~seed).next()), verbose_(verbose) {}

  Microseconds now() const { return schedule_.now(); }
  void after(Microseconds delay, Task what) { schedule_.after(delay, std::move(what)); }
  bool run_next(Microseconds end) { return schedule_.run_next(end); }

  Random& random() { return random_; }
  /// A second stream, for the dimensions. What is drawn from it leaves the first one alone.
  Random& extra() { return extra_; }
  bool chance(int percent) { return random_.chance(percent); }
  /// A random duration; both ends are included.
  Microseconds between(Microseconds low, Microseconds high) { return random_.between(low, high); }
  /// A random element of a vector that is not empty.
  template <typename T>
  const T& one_of(const std::vector<T>& choices) {
    return random_.one_of(choices);
  }

  /// Sets how often each fault strikes from now on, in percent of its occasions.
  void set_rates(const PerFault<int>& rates) { rates_ = rates; }
  int rate(Fault fault) const { return rates_[fault]; }
  /// One occasion for `fault`: returns whether it strikes, and counts it then.
  bool strikes(Fault fault);
  void count(Fault fault) { ++counts_[fault]; }
  const PerFault<std::uint64_t>& counts() const { return counts_; }

  /// To be asked when a check is about to fail. Returns `applies`, and counts the exception then.
  bool excuses(Exception exception, bool applies);
  const Exceptions& exceptions() const { return exceptions_; }

  /// Notes that the cluster is still working on something.
  void note_activity() { active_at_ = now(); }
  Microseconds active_at() const { return active_at_; }

  bool verbose() const { return verbose_; }
  template <typename... Parts>
  void trace(const Parts&... parts) {
    record(base::cat(parts...));
  }
  /// Prints a line in a verbose run. Unlike trace(), it leaves the hash alone.
  void show(const std::string& line) const;
  /// Of all lines of the trace and their times.
  std::uint64_t trace_hash() const { return trace_hash_; }

  /// Ends the run. Only the first violation is kept.
  template <typename... Parts>
  void violate(const Parts&... parts) {
    if (violation_) return;
    violation_ = base::cat(parts...);
    trace("VIOLATION ", *violation_);
  }
  const std::optional<std::string>& violation() const { return violation_; }

 private:
  void record(const std::string& line);

  Schedule schedule_;
  Random random_;
  Random extra_;
  bool verbose_;
  PerFault<int> rates_;
  PerFault<std::uint64_t> counts_;
  Exceptions exceptions_;
  Microseconds active_at_{};
  std::uint64_t trace_hash_ = 0;
  std::optional<std::string> violation_;
};

/// The clocks of one machine.
class Clock {
 public:
  explicit Clock(const World& world) : world_(world) {}

  /// The monotonic clock begins anew with each boot.
  void boot() { booted_at_ = world_.now(); }
  void jump(Microseconds by) { offset_ += by; }

  std::chrono::milliseconds steady() const {
    return std::chrono::duration_cast<std::chrono::milliseconds>(world_.now() - booted_at_ + 5s);
  }
  std::chrono::milliseconds wall() const {
    return std::chrono::duration_cast<std::chrono::milliseconds>(kBegin + world_.now() + offset_);
  }
  std::chrono::seconds wall_seconds() const {
    return std::chrono::duration_cast<std::chrono::seconds>(wall());
  }

 private:
  static constexpr std::chrono::seconds kBegin{1795200000};

  const World& world_;
  Microseconds booted_at_{};
  Microseconds offset_{};
};

}  // namespace systole::simulation
