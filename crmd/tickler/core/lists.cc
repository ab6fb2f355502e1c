#include "crmd/tickler/core/lists.h"

#include <algorithm>
#include <utility>

namespace systole::tickler {

void Lists::hold(const Address& address, Milliseconds now) {
  Entry& entry = entries_[address];
  if (entry.holding) return;
  // The cluster has stopped or fenced the earlier holder, whose tickler may be too slow to say so.
  entry.other_holders.clear();
  entry.holding.emplace(Holding()).resets.add(entry.list, now);
}

void Lists::release(const Address& address, Milliseconds now) {
  const auto found = entries_.find(address);
  if (found == entries_.end()) return;
  Entry& entry = found->second;
  const std::optional<Holding> holding = std::exchange(entry.holding, std::nullopt);
  if (!holding) return;
  // Nothing is removed. A socket may have closed after the address had gone, without a word to its
  // peer.
  Connections added = without(united(holding->live, holding->resets.all()), entry.list);
  entry.list = united(entry.list, added);
  entry.may_have_leftovers = true;
  entry.spared_ports.reset();
  entry.last_news = now;
  updates_.push_back(
      {.kind = Update::Kind::kNotHeld, .address = address, .added = std::move(added)});
}

void Lists::note_sample(const Address& address, Connections live) {
  const auto found = entries_.find(address);
  if (found == entries_.end()) return;
  std::optional<Holding>& holding = found->second.holding;
  if (!holding) return;
  holding->resets.forget(live);
  holding->live = std::move(live);
  holding->is_changed = true;
}

void Lists::receive(base::NodeNumber sender, const Update& update, Milliseconds now) {
  Entry& entry = entries_[update.address];
  entry.last_news = now;
  bool is_new_holder = false;
  if (update.kind == Update::Kind::kNotHeld) {
    entry.other_holders.erase(sender);
  } else {
    is_new_holder = entry.other_holders.insert_or_assign(sender, update.waiting_ports).second;
  }
  if (entry.holding) {
    entry.holding->resets.add(without(update.added, entry.holding->live), now);
    entry.holding->is_changed = true;
    // A second holder must learn of this one. It has also replaced the list on the other nodes.
    if (is_new_holder) entry.holding->is_announced = false;
  } else if (update.kind == Update::Kind::kWhole) {
    entry.list = update.added;
  } else {
    entry.list = united(without(entry.list, update.removed), update.added);
  }
}

void Lists::note_departure(base::NodeNumber node, Milliseconds now) {
  for (auto& [address, entry] : entries_) {
    if (entry.other_holders.erase(node) != 0) entry.last_news = now;
  }
}

void Lists::note_arrival(Share share) {
  for (auto& [address, entry] : entries_) {
    if (entry.holding) {
      entry.holding->is_changed = true;
      entry.holding->is_announced = false;
    } else if (share == Share::kAlsoUnheldLists && entry.other_holders.empty() &&
               !entry.list.empty()) {
      updates_.push_back({.kind = Update::Kind::kNotHeld, .address = address, .added = entry.list});
    }
  }
}

void Lists::drop_old_lists(Milliseconds now) {
  std::erase_if(entries_, [&](const auto& each) {
    const Entry& entry = each.second;
    return !entry.holding && entry.other_holders.empty() &&
           now - entry.last_news > kUnheldListLifetime;
  });
}

void Lists::note_listeners(const Address& address, const Ports& ports, Milliseconds now) {
  const auto found = entries_.find(address);
  if (found != entries_.end() && found->second.may_reset())
    found->second.holding->resets.note_listeners(ports, now);
}

bool Lists::has_due_round(Milliseconds now) const {
  return std::ranges::any_of(entries_, [&](const auto& each) {
    return each.second.may_reset() && each.second.holding->resets.has_due_round(now);
  });
}

std::map<Address, Connections> Lists::take_due(Milliseconds now) {
  std::map<Address, Connections> due;
  for (auto& [address, entry] : entries_) {
    if (!entry.may_reset() || !entry.holding->resets.has_due_round(now)) continue;
    due[address] = entry.holding->resets.take_due(now);
    entry.holding->is_changed = true;
  }
  return due;
}

std::optional<Milliseconds> Lists::next_step() const {
  std::optional<Milliseconds> next;
  for (const auto& [address, entry] : entries_) {
    const auto step = entry.may_reset() ? entry.holding->resets.next_step() : std::nullopt;
    if (step) next = std::min(next.value_or(*step), *step);
  }
  return next;
}

void Lists::publish(const Address& address, Entry& entry, Holding& holding) {
  Connections list = united(holding.live, holding.resets.all());
  Update update{.address = address, .waiting_ports = holding.resets.waiting_ports()};
  if (holding.is_announced) {
    if (list == entry.list && update.waiting_ports == holding.waiting_ports) return;
    update.kind = Update::Kind::kChanges;
    update.added = without(list, entry.list);
    update.removed = without(entry.list, list);
  } else {
    update.added = list;
  }
  entry.list = std::move(list);
  holding.is_announced = true;
  holding.waiting_ports = update.waiting_ports;
  updates_.push_back(std::move(update));
}

std::vector<Update> Lists::take_updates() {
  for (auto& [address, entry] : entries_) {
    if (entry.holding && std::exchange(entry.holding->is_changed, false))
      publish(address, entry, *entry.holding);
  }
  return std::exchange(updates_, {});
}

std::map<Address, Ports> Lists::take_moved() {
  std::map<Address, Ports> moved;
  for (auto& [address, entry] : entries_) {
    if (entry.holding || !entry.may_have_leftovers || entry.other_holders.empty()) continue;
    const Ports& waiting = entry.other_holders.begin()->second;
    if (entry.spared_ports == waiting) continue;
    entry.spared_ports = moved[address] = waiting;
    entry.may_have_leftovers = !waiting.empty();
  }
  return moved;
}

const Connections& Lists::list_of(const Address& address) const {
  static const Connections kNone;
  const auto found = entries_.find(address);
  return found == entries_.end() ? kNone : found->second.list;
}

}  // namespace systole::tickler
