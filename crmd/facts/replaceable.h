#pragma once

#include <utility>

namespace systole::crmd::facts {

/// The base of a class through which the commands reach the world outside of their process. A unit
/// test can put a subclass in its place. The product never does so.
template <typename T>
class Replaceable {
 public:
  Replaceable() = default;
  virtual ~Replaceable() = default;
  Replaceable(const Replaceable&) = delete;
  Replaceable& operator=(const Replaceable&) = delete;

  static T& current() { return *slot(); }

  /// current() returns `substitute` while this object exists. No other thread may be running.
  class Replacement {
   public:
    explicit Replacement(T& substitute) : previous_(std::exchange(slot(), &substitute)) {}
    ~Replacement() { slot() = previous_; }
    Replacement(const Replacement&) = delete;
    Replacement& operator=(const Replacement&) = delete;

   private:
    T* previous_;
  };

 private:
  static T*& slot() {
    static T real;
    static T* chosen = &real;
    return chosen;
  }
};

}  // namespace systole::crmd::facts
