#include "agents/native/mirror/watcher/link_probe.h"

#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

#include "agents/native/common/ping.h"
#include "agents/native/mirror/control/resource_text.h"
#include "lib/process/file.h"

namespace systole::mirror {
namespace {

constexpr Milliseconds kPingTimeout{600};
constexpr Seconds kBetweenLinkTests{2};

/// A link that loses some packets of every size must not seem to drop the large ones.
LinkTest test_link(const netlink::IpAddress& address) {
  const auto answers = [&](native::PingSize size) {
    return native::ping(address, kPingTimeout, size).end == native::PingResult::End::kAnswered;
  };
  for (int round = 0; round < 2; ++round) {
    if (answers(native::PingSize::kPathMtu)) return LinkTest::kPasses;
    if (!answers(native::PingSize::kSmall)) return LinkTest::kSilent;
  }
  return LinkTest::kDropsLarge;
}

}  // namespace

struct LinkProbe::Shared {
  std::mutex mutex;
  std::condition_variable has_work;
  bool is_wanted = false;
  LinkTest result = LinkTest::kNone;
  Endpoint peer;
};

LinkProbe::LinkProbe(const std::string& mirror, const std::string& peer)
    : shared_(std::make_shared<Shared>()) {
  std::thread([mirror, peer, shared = shared_] {
    for (;; std::this_thread::sleep_for(kBetweenLinkTests)) {
      std::unique_lock lock(shared->mutex);
      shared->has_work.wait(lock, [&] { return shared->is_wanted; });
      lock.unlock();
      const Endpoint end =
          endpoint_in(process::read_file(resource_path(mirror)).value_or(""), peer);
      const auto address = netlink::IpAddress::parse(end.address);
      const LinkTest result = address ? test_link(*address) : LinkTest::kSilent;
      lock.lock();
      shared->result = result;
      shared->peer = address ? end : Endpoint();
    }
  }).detach();
}

void LinkProbe::set_wanted(bool is_wanted) {
  const std::lock_guard lock(shared_->mutex);
  shared_->is_wanted = is_wanted;
  if (is_wanted) shared_->has_work.notify_one();
}

LinkTest LinkProbe::take_result() {
  const std::lock_guard lock(shared_->mutex);
  return std::exchange(shared_->result, LinkTest::kNone);
}

void LinkProbe::complete(model::MirrorReport& report) const {
  if (report.link_fault.empty()) return;
  const std::lock_guard lock(shared_->mutex);
  report.peer_address = shared_->peer.address;
  report.peer_port = shared_->peer.port;
}

}  // namespace systole::mirror
