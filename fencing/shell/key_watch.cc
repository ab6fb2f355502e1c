#include "fencing/shell/key_watch.h"

#include <algorithm>
#include <utility>

#include "fencing/core/runs.h"
#include "lib/base/strings.h"

namespace systole::fencing {
namespace {

/// A fencing or an unfencing usually follows a change of the members within two minutes.
constexpr std::chrono::seconds kQuickKeyPause{2};
constexpr int kQuickKeyRounds = 60;
constexpr std::chrono::seconds kUsualKeyPause{30};
constexpr std::chrono::seconds kKeyTimeout{60};

bool registers_keys(const Device& device) {
  return device.agent == "fence_scsi" || device.agent == "fence_mpath";
}

}  // namespace

KeyWatch::KeyWatch(daemon::EventLoop& loop, const State& state, AgentRunner::Folders folders,
                   std::function<void(const std::string&)> lost)
    : loop_(loop),
      state_(state),
      lost_(std::move(lost)),
      runner_(loop, std::move(folders),
              [this](RunId run, const ActionResult& result) { on_answer(run, result); }) {}

void KeyWatch::follow() {
  if (std::ranges::none_of(state_.devices,
                           [](const auto& each) { return registers_keys(each.second.device); })) {
    watched_.clear();
    return round_.cancel();
  }
  // The agent derives the key from the list of nodes, so a new list can mean a new key.
  const bool has_same_nodes =
      std::exchange(node_ids_, state_.configuration.node_ids) == state_.configuration.node_ids;
  bool has_changed = std::exchange(members_, state_.sync.members) != state_.sync.members;
  std::map<std::string, Watched> watched;
  for (const auto& [id, local] : state_.devices) {
    if (!registers_keys(local.device)) continue;
    const auto old = watched_.find(id);
    const bool is_known = has_same_nodes && old != watched_.end() &&
                          old->second.device.parameters == local.device.parameters;
    Watched& each = watched[id] = is_known ? old->second : Watched();
    each.device = local.device;
    has_changed = has_changed || !is_known;
  }
  watched_ = std::move(watched);
  if (!has_changed) return;
  quick_rounds_ = kQuickKeyRounds;
  round_ = loop_.call_after(kQuickKeyPause, [this] { ask(); });
}

void KeyWatch::ask() {
  for (auto& [id, each] : watched_) {
    if (each.run != RunId()) continue;
    each.run = RunId(++last_run_);
    runner_.run({.run = each.run,
                 .device = id,
                 .agent = each.device.agent,
                 .action = Action::kStatus,
                 .input = each.device.agent_input(Action::kStatus,
                                                  {state_.self.name, state_.self.number.value()}),
                 .timeout = kKeyTimeout});
  }
  quick_rounds_ = std::max(quick_rounds_ - 1, 0);
  round_ = loop_.call_after(quick_rounds_ > 0 ? kQuickKeyPause : kUsualKeyPause, [this] { ask(); });
}

void KeyWatch::on_answer(RunId run, const ActionResult& result) {
  const auto found =
      std::ranges::find_if(watched_, [&](const auto& each) { return each.second.run == run; });
  if (found == watched_.end()) return;
  Watched& each = found->second;
  each.run = RunId();
  const bool is_anybody_absent = std::ranges::any_of(
      node_ids_, [&](const auto& node) { return !members_.contains(NodeNumber(node.second)); });
  if (result.ok()) {
    each.had_key = true;
    each.was_missing = false;
    if (!is_anybody_absent) quick_rounds_ = 0;
  }
  // An error, such as a lost path to the disk, says nothing about the key.
  if (!states_off(result)) return;
  each.had_key = each.had_key && is_anybody_absent;
  if (!each.had_key) return;
  // A repeated unfencing may replace the key, so one answer is not enough.
  if (std::exchange(each.was_missing, true)) {
    return lost_(base::cat("another node has removed this node's key with the fence device '",
                           found->first, "'"));
  }
  round_ = loop_.call_after(kQuickKeyPause, [this] { ask(); });
}

}  // namespace systole::fencing
