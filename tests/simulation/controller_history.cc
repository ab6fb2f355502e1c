#include "tests/simulation/controller_history.h"

#include <utility>
#include <vector>

#include "lib/history/configuration_diff.h"
#include "tests/simulation/machine.h"
#include "tests/simulation/recorders.h"

namespace systole::simulation {
namespace {

/// The longest time that the model of Corosync takes to notice a lost node.
constexpr history::Milliseconds kDetectionTime = 1s;

}  // namespace

ControllerHistory::ControllerHistory(Machine& machine, const crmd::Controller& controller)
    : machine_(machine),
      controller_(controller),
      maker_(controller, machine.number(), machine.name()) {}

void ControllerHistory::begin_step(const crmd::Event& event, const crmd::Now& now) {
  wall_ = history::Time(now.wall);
  maker_.begin_step(now);
  if (const auto* fencing = std::get_if<crmd::event::FenceObserved>(&event)) {
    send(maker_.make(*fencing), {});
  }
}

void ControllerHistory::record(const crmd::effect::Record& effect) {
  for (const history::Record& record : maker_.make(effect.event)) {
    send(record, effect.patchset);
  }
}

void ControllerHistory::lose(const crmd::effect::Record& effect) {
  for (history::Record& record : maker_.make(effect.event)) {
    machine_.site().recorders.add_lost(machine_.name(), std::move(record));
  }
}

void ControllerHistory::send(const history::Record& record, const std::string& patchset) {
  history::Event event = history::to_event(record.position, record.body).value();
  if (auto* change = std::get_if<history::ConfigurationChange>(&event.details)) {
    if (const auto patch = xml::Document::parse(patchset)) {
      change->hunks = history::configuration_diff(
          configuration_ ? configuration_->root() : xml::Element(), patch->root());
    }
  }
  auto* loss = std::get_if<history::NodeChange>(&event.details);
  if (loss != nullptr && loss->kind == history::NodeChange::Kind::kLost &&
      loss->membership != history::EventId()) {
    loss->detection = kDetectionTime;
  }
  const Site& site = machine_.site();
  std::vector<std::string> peers;
  for (const cluster::ConfiguredNode& node : site.nodes) {
    if (record.from_dc && site.network.is_member(node.number, machine_.number())) {
      peers.push_back(node.name);
    }
  }
  site.recorders.add(machine_.name(), history::to_record(event, record.from_dc), peers,
                     event.as<history::Decision>() != nullptr);
}

void ControllerHistory::note_patch(const std::string& patchset) {
  maker_.note_patch(patchset);
  changed_ = true;
}

void ControllerHistory::end_step() {
  if (const auto record = maker_.end_step()) send(*record, {});
  if (!controller_.synchronized()) return;
  const cib::Document& cib = controller_.document();
  Recorders& recorders = machine_.site().recorders;
  const bool begins = recorders.wants_state(machine_.name(), wall_);
  if (std::exchange(changed_, false) || begins) {
    recorders.note_state(machine_.name(), wall_, begins ? cib.xml().compact() : "");
  }
  const std::tuple<int, int, std::uint64_t> version(cib.version().admin_epoch, cib.version().epoch,
                                                    controller_.replaced_configurations());
  if (std::exchange(version_, version) == version) return;
  configuration_ = xml::Document::create("cib");
  configuration_->root().append_copy(cib.root().first_child("configuration"));
}

}  // namespace systole::simulation
