#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <tuple>
#include <utility>
#include <vector>

namespace systole::simulation {

using Microseconds = std::chrono::microseconds;
using Task = std::function<void()>;

/// Virtual time: what is to happen when. Things at one instant happen in the order in which they
/// were planned.
class Schedule {
 public:
  Microseconds now() const { return now_; }

  void after(Microseconds delay, Task what) {
    queue_.push_back({now_ + std::max(delay, Microseconds(0)), ++count_, std::move(what)});
    std::push_heap(queue_.begin(), queue_.end(), Later());
  }

  /// Does the next thing, if there is one until `end`.
  bool run_next(Microseconds end) {
    if (queue_.empty() || queue_.front().at > end) {
      now_ = end;
      return false;
    }
    std::pop_heap(queue_.begin(), queue_.end(), Later());
    const Entry entry = std::move(queue_.back());
    queue_.pop_back();
    now_ = entry.at;
    entry.what();
    return true;
  }

 private:
  struct Entry {
    Microseconds at{};
    std::uint64_t number = 0;
    Task what;
  };
  struct Later {
    bool operator()(const Entry& a, const Entry& b) const {
      return std::tie(a.at, a.number) > std::tie(b.at, b.number);
    }
  };

  Microseconds now_{};
  std::uint64_t count_ = 0;
  std::vector<Entry> queue_;
};

}  // namespace systole::simulation
