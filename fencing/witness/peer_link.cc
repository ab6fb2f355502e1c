#include "fencing/witness/peer_link.h"

#include "lib/base/strings.h"

namespace systole::witness {
namespace {

constexpr std::string_view kGuardGroup = "systole-guard";
constexpr std::string_view kTotemKeys = "runtime.config.totem.";
constexpr std::chrono::milliseconds kConnectPause{250};
constexpr unsigned kTurnsPerIdleAttempt = 60;

}  // namespace

PeerLink::PeerLink(daemon::EventLoop& main, Handlers handlers)
    : main_(main), handlers_(std::move(handlers)) {
  thread_.loop().post([this] { connect(); });
}

void PeerLink::send(const PeerMessage& message) {
  thread_.loop().post([this, text = to_text(message)] {
    last_ = text;
    send_last();
  });
}

void PeerLink::probe() {
  if (is_probing_.exchange(true)) return;
  thread_.loop().post([this] {
    if (group_ && cmap_->number(base::cat(kTotemKeys, "token")))
      main_.post([this] { handlers_.on_probe_answered(); });
    is_probing_ = false;
  });
}

void PeerLink::send_last() {
  // Each message has the sender's whole state, so the next one makes up for a failure.
  if (group_ && !last_.empty()) static_cast<void>(group_->multicast(last_));
}

void PeerLink::connect() {
  group_.reset();
  cluster_.reset();
  if (!is_needed_ && ++turns_ % kTurnsPerIdleAttempt != 0) return connect_later();
  auto connected = cluster::connect_corosync(thread_.loop(), kConnectPause);
  if (!connected) return connect_later();
  cluster_ = *std::move(connected);
  if (!follow_tolerance()) return connect_later();
  const auto started = cluster_->start(
      {.on_quorum =
           [this](const cluster::Quorum& quorum) { tell_members(quorum.members.size() > 1); },
       .on_nodes = [](const auto&) {},
       .may_stop = [] { return true; },
       .on_lost = [this](const base::Error&) { connect_later(); }});
  if (!started) return connect_later();
  // A fenced node must hear of that before the controllers have merged their states.
  auto group = cluster_->join(
      kGuardGroup, {.on_view = [this](const cluster::View&) { send_last(); },
                    .on_message = [this](const cluster::Member& sender,
                                         const std::string& text) { receive(sender, text); }});
  if (!group) return connect_later();
  group_ = *std::move(group);
}

bool PeerLink::follow_tolerance() {
  auto opened = cluster::Cmap::open(kConnectPause);
  if (!opened) return false;
  cmap_ = *std::move(opened);
  // A reload changes several keys.
  const auto read_later = [this] {
    tolerance_read_ = thread_.loop().call_after(kConnectPause, [this] { tell_tolerance(); });
  };
  if (!cmap_->track({std::string(kTotemKeys)}, read_later)) return false;
  auto watch = thread_.loop().watch(cmap_->fd(), {.readable = true}, [this](daemon::Readiness) {
    if (!cmap_->dispatch()) cmap_watch_.cancel();
  });
  if (!watch) return false;
  cmap_watch_ = *std::move(watch);
  tell_tolerance();
  return true;
}

void PeerLink::tell_tolerance() {
  std::chrono::milliseconds tolerance{};
  for (const char* name : {"token", "consensus"}) {
    const auto time = cmap_->number(base::cat(kTotemKeys, name)).value_or(std::nullopt);
    if (!time) {
      tolerance_read_ = thread_.loop().call_after(kConnectPause, [this] { tell_tolerance(); });
      return;
    }
    tolerance += std::chrono::milliseconds(*time);
  }
  main_.post([this, tolerance] { handlers_.on_tolerance(tolerance); });
}

void PeerLink::connect_later() {
  group_.reset();
  tolerance_read_.cancel();
  cmap_watch_.cancel();
  if (cluster_) tell_members(std::nullopt);
  retry_ = thread_.loop().call_after(kConnectPause, [this] { connect(); });
}

void PeerLink::tell_members(std::optional<bool> is_peer_member) {
  main_.post([this, name = cluster_->local_name(), is_peer_member] {
    handlers_.on_members(name, is_peer_member);
  });
}

void PeerLink::receive(const cluster::Member& sender, const std::string& text) {
  const std::optional<PeerMessage> parsed = parse_peer_message(text);
  if (!parsed || sender.node == cluster_->local_node()) return;
  main_.post([this, message = *parsed] { handlers_.on_message(message); });
}

}  // namespace systole::witness
