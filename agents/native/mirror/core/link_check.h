#pragma once

#include <string_view>

#include "agents/native/mirror/core/observation.h"
#include "agents/native/mirror/core/write_watch.h"

namespace systole::mirror {

/// Judges the network between the copies. DRBD connects over a link that drops large packets, and
/// then blocks all writes for 18 s.
///
/// Lost large pings alone prove nothing: a firewall may drop them, and TCP copes with two different
/// MTUs. They count only if such pings have passed before, or if writes have hung.
class LinkCheck {
 public:
  void observe(const Observation& seen, const WriteWatch& writes);

  bool wants_test() const { return wants_test_; }
  /// A primary must not use the link.
  bool drops_large_packets() const { return loses_large_pings_ && (has_passed_ || has_hung_); }
  /// One of model::link_fault, or empty.
  std::string_view fault() const;

 private:
  bool loses_large_pings_ = false;
  bool has_passed_ = false;
  bool has_hung_ = false;
  bool answers_ = false;
  bool wants_test_ = false;
  Milliseconds test_until_{};
  Stopwatch unanswered_;
  Stopwatch suspected_;
  Stopwatch connecting_;
};

}  // namespace systole::mirror
