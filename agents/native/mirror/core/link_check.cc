#include "agents/native/mirror/core/link_check.h"

#include "lib/model/mirror_report.h"

namespace systole::mirror {
namespace {

/// The tests go on for this long after the last sign of trouble.
constexpr Seconds kTestingTime{10};
constexpr Seconds kSuspiciousWait{1};
/// A firewall that begins to drop all pings must not keep the copies apart.
constexpr Seconds kLongestSilence{30};
/// Nor must one that has always dropped the large ones.
constexpr Seconds kLongestSuspicion{600};
/// DRBD tries to connect every 3 s, or every 10 s with its default settings.
constexpr Seconds kConnectionTime{20};

}  // namespace

void LinkCheck::observe(const Observation& seen, const WriteWatch& writes) {
  const DrbdState& drbd = seen.drbd;
  const bool is_whole = drbd.is_linked() && drbd.is_in_sync();
  // The peer has confirmed a write, which is a large packet.
  if (loses_large_pings_ && is_whole && writes.has_written())
    loses_large_pings_ = has_passed_ = false;
  if (seen.link_test != LinkTest::kNone) answers_ = seen.link_test != LinkTest::kSilent;
  if (seen.link_test == LinkTest::kDropsLarge) loses_large_pings_ = true;
  if (seen.link_test == LinkTest::kPasses) has_passed_ = true;
  if (unanswered_.track(!answers_, seen.now) >= kLongestSilence ||
      seen.link_test == LinkTest::kPasses) {
    loses_large_pings_ = false;
  }
  has_hung_ = loses_large_pings_ && (has_hung_ || writes.do_writes_hang());
  if (suspected_.track(has_hung_, seen.now) >= kLongestSuspicion) has_hung_ = false;

  const std::optional<PeerMessage>& peer = seen.cluster.peer;
  connecting_.track(drbd.link == Link::kConnecting && peer && peer->is_connecting, seen.now);
  if (!is_whole || drops_large_packets() || writes.waiting_time() >= kSuspiciousWait ||
      test_until_ == Milliseconds()) {
    test_until_ = seen.now + kTestingTime;
  }
  wants_test_ = seen.now < test_until_;
}

std::string_view LinkCheck::fault() const {
  if (drops_large_packets()) return model::link_fault::kLargePackets;
  if (connecting_.elapsed() < kConnectionTime) return "";
  return answers_ ? model::link_fault::kPort : model::link_fault::kSilent;
}

}  // namespace systole::mirror
