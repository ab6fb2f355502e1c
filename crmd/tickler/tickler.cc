#include "crmd/tickler/tickler.h"

#include <malloc.h>

#include <algorithm>
#include <ctime>
#include <utility>

#include "crmd/tickler/kernel_tables.h"
#include "lib/base/log.h"
#include "lib/process/boot_clock.h"

namespace systole::tickler {
namespace {

/// The review finds closed connections, and an address that has become a resource without a start.
constexpr std::chrono::seconds kReviewInterval{30};
/// While Corosync takes no messages, no more than this is queued for it.
constexpr std::size_t kMostWaitingBytes = std::size_t{4} << 20;
constexpr Milliseconds kKernelRetryDelay{500};

std::chrono::microseconds processor_time() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::microseconds(time.tv_nsec / 1000);
}

std::string text_of(const Address& address) {
  return netlink::IpAddress::from_bytes(address.bytes()).value_or(netlink::IpAddress()).text();
}

}  // namespace

Tickler::Tickler(daemon::EventLoop& loop, base::NodeNumber own_node)
    : loop_(loop),
      own_node_(own_node),
      addresses_(loop, [this] { follow_addresses(); }),
      syn_watch_(loop, [this] { request_sample(); }),
      sender_(loop),
      udp_answers_(loop, [this](const std::string& message) { warn(message); }),
      conflicts_(loop, [this](const std::string& message) { warn(message); }) {}

base::Result<void> Tickler::start(cluster::Group& group) {
  group_ = &group;
  schedule_review();
  return addresses_.start();
}

void Tickler::on_view(const cluster::View& view) {
  for (const cluster::Departure& each : view.left)
    lists_.note_departure(each.member.node, process::time_since_boot());
  if (!view.joined.empty()) {
    // The earlier member with the lowest number speaks for the addresses that nobody holds.
    const bool is_first = std::ranges::none_of(view.members, [&](const cluster::Member& each) {
      return each.node < own_node_ && std::ranges::count(view.joined, each) == 0;
    });
    lists_.note_arrival(is_first ? Lists::Share::kAlsoUnheldLists : Lists::Share::kOwnLists);
  }
  act();
}

void Tickler::on_message(const cluster::Member& sender, std::string_view bytes) {
  if (sender.node == own_node_) return;
  const std::optional<Update> update = decode_update(bytes);
  if (!update)
    return warn(base::cat("Node ", sender.node.value(), " sends connections in an unknown format"));
  lists_.receive(sender.node, *update, process::time_since_boot());
  if (base::log_enabled(base::LogLevel::kDebug)) {
    base::log(base::LogLevel::kDebug, "Known connections of ", text_of(update->address), ": ",
              lists_.list_of(update->address).size());
  }
  act();
}

void Tickler::follow_addresses() {
  follow_connections();
  const ServiceAddresses& configured = addresses_.configured();
  UdpAnswers::Addresses held;
  for (const auto& [address, link] : addresses_.present()) {
    if (configured.every.contains(address)) held.insert(address);
  }
  udp_answers_.follow(configured.every, held);
  conflicts_.follow(configured, addresses_.present());
}

void Tickler::follow_connections() {
  std::set<Address> held;
  for (const auto& [address, link] : addresses_.all()) held.insert(address);
  if (held == held_) return;
  // The sockets outlast their address, so this gives the final list.
  if (!std::ranges::includes(held, held_)) sample();
  const Milliseconds now = process::time_since_boot();
  for (const Address& address : held_) {
    if (held.contains(address)) continue;
    lists_.release(address, now);
    sender_.cancel(address);
    reported_.erase(address);
  }
  for (const Address& address : held) lists_.hold(address, now);
  held_ = std::move(held);
  act();
  const auto followed = syn_watch_.follow(held_);
  must_poll_ = !followed;
  if (!followed) warn(followed.error().message);
  request_sample();
}

void Tickler::request_sample() {
  if (held_.empty() || sample_.pending()) return;
  const Milliseconds now = process::time_since_boot();
  sample_ = loop_.call_after(budget_.next_sample(now) - now, [this] { take_planned_sample(); });
}

void Tickler::take_planned_sample() {
  sample_.cancel();
  const std::chrono::microseconds began = processor_time();
  syn_watch_.rearm();
  const bool is_done = group_->waiting_bytes() <= kMostWaitingBytes && sample();
  act();
  budget_.charge(process::time_since_boot(), processor_time() - began);
  if (!is_done || must_poll_) request_sample();
}

bool Tickler::sample() {
  auto found = read_connections(held_);
  if (!found) {
    warn(found.error().message);
    return false;
  }
  if (!found->tracking) warn(found->tracking.error().message);
  for (auto& [address, live] : found->connections) {
    if (live.size() == kMostConnections) {
      warn(base::cat("A failover resets only ", kMostConnections, " of the connections of ",
                     text_of(address)));
    }
    lists_.note_sample(address, std::move(live));
  }
  return true;
}

void Tickler::send_due_tickles() {
  const auto listeners = read_listeners(held_);
  if (!listeners) warn(listeners.error().message);
  const Milliseconds now = process::time_since_boot();
  for (const auto& [address, ports] : listeners.value_or({}))
    lists_.note_listeners(address, ports, now);
  // The sample takes the live connections out of the round.
  if (!listeners || (lists_.has_due_round(now) && !sample())) {
    tickles_ = loop_.call_after(kKernelRetryDelay, [this] { send_due_tickles(); });
    return;
  }
  for (auto& [address, connections] : lists_.take_due(now)) {
    if (reported_.insert(address).second) {
      base::log(base::LogLevel::kNotice, "Resetting the lost connections of ", text_of(address),
                ": ", connections.size());
    }
    sender_.send(address, addresses_.all().at(address), std::move(connections));
  }
  act();
}

void Tickler::schedule_review() {
  review_ = loop_.call_after(kReviewInterval, [this] {
    addresses_.refresh();
    lists_.drop_old_lists(process::time_since_boot());
    request_sample();
    malloc_trim(0);
    schedule_review();
  });
}

void Tickler::act() {
  for (const Update& update : lists_.take_updates()) {
    if (const auto sent = group_->multicast(encode(update)); !sent) warn(sent.error().message);
  }
  if (std::map<Address, Ports> moved = lists_.take_moved(); !moved.empty()) {
    if (const auto removed = remove_leftovers(std::move(moved)); !removed)
      warn(removed.error().message);
  }
  tickles_.cancel();
  if (const std::optional<Milliseconds> next = lists_.next_step()) {
    tickles_ = loop_.call_after(std::max(*next - process::time_since_boot(), Milliseconds()),
                                [this] { send_due_tickles(); });
  }
}

void Tickler::warn(const std::string& message) {
  if (warnings_.insert(message).second) base::log(base::LogLevel::kWarning, message, ", ignoring");
}

}  // namespace systole::tickler
