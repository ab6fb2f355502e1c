#include "tests/simulation/service_truth.h"

#include <algorithm>

namespace systole::simulation {
namespace {

/// Opens or closes the last span, if `holds` has changed.
void extend(std::vector<ServiceTruth::Span>& spans, bool holds, Microseconds now) {
  const bool held = !spans.empty() && spans.back().end == Microseconds::max();
  if (holds && !held) spans.push_back({now, Microseconds::max()});
  if (!holds && held) spans.back().end = now;
}

}  // namespace

bool ServiceTruth::is_delayed() const {
  return std::ranges::any_of(at_.machines, [&](const auto& machine) {
    if (!machine->powered()) return false;
    if (at_.network.is_broken(machine->number())) return true;
    return machine->first_start() && !machine->stopped_at() && !machine->is_working();
  });
}

bool ServiceTruth::is_in_trouble(Host& host) const {
  if (!host.powered()) return true;
  if (host.services().is_remote()) {
    return !static_cast<RemoteMachine&>(host).is_connected() || !at_.network.is_whole();
  }
  auto& machine = static_cast<Machine&>(host);
  // Not is_working(): the loss of any node makes all others synchronize again.
  if (!machine.has_controller() || machine.daemon().process().hangs()) return true;
  return std::ranges::any_of(at_.machines, [&](const auto& other) {
    return !at_.network.connected(machine.number(), other->number());
  });
}

bool ServiceTruth::is_in_touch(Host& host) const {
  if (!host.powered() || host.services().is_reported_dead()) return false;
  if (host.services().is_remote()) {
    return at_.network.is_whole() && static_cast<RemoteMachine&>(host).is_connected();
  }
  auto& machine = static_cast<Machine&>(host);
  return at_.network.is_whole() && machine.has_controller() && machine.controller().quorate();
}

ServiceTruth::Change ServiceTruth::state_of(const Subject& subject, const std::vector<Host*>& hosts,
                                            const std::vector<bool>& in_touch) const {
  Change change{at_.world.now()};
  Microseconds last_end{};
  // If a planned stop has ended the last instance that the cluster could see, the outage began
  // there, whatever ends the hidden ones.
  const auto known = changes_.find(subject);
  const Change before =
      known == changes_.end() || known->second.empty() ? Change() : known->second.back();
  bool hidden_by_plan = false;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const Services& services = hosts[i]->services();
    const Instance& instance = hosts[i]->services().at(subject.first);
    const bool runs = instance.healthy && instance.counts_as_started &&
                      (!subject.second || (instance.promoted && instance.counts_as_promoted));
    const bool seems = subject.second ? instance.seems_promoted : instance.seems_started;
    if (runs && seems && in_touch[i]) return {change.at, State::kUp};
    if (runs || seems) change.state = State::kHidden;
    const auto end = services.ends().find(subject);
    if (end == services.ends().end()) continue;
    hidden_by_plan = hidden_by_plan || (before.state == State::kHidden &&
                                        end->second.at == before.at && !end->second.by_fault);
    if (end->second.at < last_end) continue;
    last_end = end->second.at;
    change.by_fault = end->second.by_fault;
  }
  if (hidden_by_plan) change.by_fault = false;
  return change;
}

void ServiceTruth::follow() {
  const Microseconds now = at_.world.now();
  extend(delays_, is_delayed(), now);
  const auto hangs = [](const auto& machine) { return machine->daemon().process().hangs(); };
  extend(hangs_, std::ranges::any_of(at_.machines, hangs), now);
  bool changed = in_touch_.size() != at_.hosts.size();
  in_touch_.resize(at_.hosts.size());
  std::uint64_t service_changes = 0;
  for (std::size_t i = 0; i < at_.hosts.size(); ++i) {
    Host& host = *at_.hosts[i];
    service_changes += host.services().changes();
    extend(troubles_[host.name()], is_in_trouble(host), now);
    const bool in_touch = is_in_touch(host);
    if (in_touch == in_touch_[i]) continue;
    in_touch_[i] = in_touch;
    changed = true;
  }
  if (std::exchange(service_changes_, service_changes) == service_changes && !changed) return;
  for (const Blueprint::Resource& resource : at_.blueprint.resources) {
    for (const std::string& primitive : resource.primitives) {
      for (const bool role : {false, true}) {
        if (role && resource.kind != Blueprint::Kind::kPromotable) continue;
        const Change change = state_of({primitive, role}, at_.hosts, in_touch_);
        std::vector<Change>& changes = changes_[{primitive, role}];
        if (changes.empty() || changes.back().state != change.state) changes.push_back(change);
      }
    }
  }
}

Microseconds ServiceTruth::hang_time() const {
  Microseconds sum{};
  for (const Span& span : hangs_) sum += std::min(span.end, at_.world.now()) - span.begin;
  return sum;
}

std::vector<ServiceTruth::Span> ServiceTruth::troubles(const std::string& host) const {
  const auto found = troubles_.find(host);
  return found == troubles_.end() ? std::vector<Span>() : found->second;
}

}  // namespace systole::simulation
