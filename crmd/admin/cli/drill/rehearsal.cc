#include "crmd/admin/cli/drill/rehearsal.h"

#include <algorithm>
#include <thread>

#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/subject.h"
#include "crmd/admin/cli/drill/planning.h"
#include "crmd/admin/fences/node_fencer.h"
#include "crmd/admin/fences/profiles.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/text/time_text.h"
#include "policy/view/witness.h"

namespace systole::crmd::drill_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using Clock = std::chrono::steady_clock;

/// A service that crashes right after its start must not pass.
constexpr std::chrono::seconds kObservation{3};
constexpr std::chrono::milliseconds kBetweenScenes{500};
/// The observers compare the nodes three times in this time.
constexpr std::chrono::seconds kLongestStaleFinding{100};
constexpr int kCommitAttempts = 20;
constexpr std::string_view kFenceBanInfix = "no-fencing-";

base::Milliseconds since(Clock::time_point start) {
  return std::chrono::ceil<base::Milliseconds>(Clock::now() - start);
}

/// If the devices are swapped, the fencing of `node` switches its peer off. `node` would then fence
/// that peer, and so switch itself off too. It cannot use a device from which it is banned.
Result<void> ban_fence_devices(xml::Element configuration, const std::string& node) {
  for (const xml::Element resource : configuration.first_child("resources").children()) {
    const auto is_device = [](xml::Element each) {
      return each.is("primitive") && cib::traits_of(each).is(model::AgentRole::kFenceDevice);
    };
    if (std::ranges::none_of(change::elements_in(resource), is_device)) continue;
    xml::Element ban =
        change::append_with_id(configuration.first_child("constraints"), "rsc_location",
                               cat(model::kTemporaryPrefix, kFenceBanInfix, resource.id()));
    ban.set_attribute("rsc", resource.id());
    ban.set_attribute("node", node);
    ban.set_attribute("score", "-INFINITY");
  }
  return {};
}

std::vector<xml::Element> find_fence_bans(xml::Element configuration) {
  std::vector<xml::Element> bans = change::elements_in(configuration.first_child("constraints"));
  std::erase_if(bans, [](xml::Element each) {
    return !each.id().starts_with(cat(model::kTemporaryPrefix, kFenceBanInfix));
  });
  return bans;
}

Result<void> lift_fence_bans(xml::Element configuration) {
  for (xml::Element ban : find_fence_bans(configuration)) ban.remove();
  return {};
}

Result<void> remove_all(xml::Element configuration) {
  change::remove_all_temporary(configuration);
  return {};
}

Result<void> remove_all_but_fence_bans(xml::Element configuration) {
  const xml::Document before = xml::Document::copy_of(configuration);
  change::remove_all_temporary(configuration);
  for (const xml::Element ban : find_fence_bans(before.root()))
    configuration.first_child("constraints").append_copy(ban);
  return {};
}

bool runs_on(const policy::view::View& view, const change::Subject& subject,
             const std::string& node) {
  return change::has_arrived(view, subject, {.node = node, .promoted_role = subject.is_promotable});
}

/// The first problem that will not go away by itself.
Result<void> expect_no_failure(const policy::view::View& view) {
  for (const policy::view::Problem& each : view.problems) {
    if (each.id == "operation-failed" || each.id == "node-unclean" ||
        each.id == "threshold-reached")
      return {Errc::kUnsafe, each.message};
  }
  return {};
}

}  // namespace

std::string wrong_victim_text(const std::string& target, const std::string& victim) {
  return cat(victim, " went down when ", target, " was fenced, so the fence device of ", target,
             " probably switches ", victim,
             ". Correct the devices with systole fence add, and switch ", victim, " on");
}

Result<std::pair<change::Preview, change::Commit>> Rehearsal::commit(const Edit& edit) const {
  for (int attempt = 1;; ++attempt) {
    auto preview = change::make_preview({{.edit = edit}, source_});
    if (preview && preview->refusal) return {Errc::kUnsafe, preview->refusal.value_or("")};
    if (!preview) return preview.error();
    auto done = preview->changes.empty() ? change::Commit{preview->cib.clone(), {}}
                                         : change::commit(*preview);
    if (done) return std::pair(*std::move(preview), *std::move(done));
    if (done.error().code != Errc::kOldData || attempt == kCommitAttempts) return done.error();
  }
}

Result<void> Rehearsal::change(const Edit& edit, const std::string& title) {
  const auto committed = commit([&](xml::Element configuration) -> Result<void> {
    const Record present = find_record(configuration).value_or(Record());
    if (present.time != record_.time || !present.is_running()) {
      return {Errc::kCancelled, "another node has ended the drill"};
    }
    write_record(configuration, record_);
    return edit(configuration);
  });
  if (!committed) return committed.error();
  const auto& [preview, done] = *committed;
  const Clock::time_point start = Clock::now();
  base::Milliseconds took{};
  const change::Settling settling = change::wait_until_settled(
      source_, done.cib.root(),
      {.timeout = timeout_, .say = say_, .report = [&](const change::Operation&) {
         took = since(start);
       }});
  if (!settling.final_state) return {Errc::kTimeout, "the cluster did not settle in time"};
  const auto failure = std::ranges::find_if(settling.operations, &change::Operation::failed);
  if (failure != settling.operations.end()) return {Errc::kUnsafe, "the " + failure->text()};
  if (title.empty()) return {};
  const auto predicted = predicted_interruption(preview);
  note_step(cat(title, " in ", text::duration_text(took),
                predicted ? cat(" (predicted: ", text::duration_text(*predicted), ")") : ""));
  return {};
}

void Rehearsal::note_step(const std::string& sentence) {
  record_.steps.push_back(sentence);
  say_(sentence + ".");
}

Result<void> Rehearsal::await(base::Milliseconds patience,
                              const std::function<Result<void>(const Scene&)>& condition) const {
  for (const Clock::time_point start = Clock::now();; std::this_thread::sleep_for(kBetweenScenes)) {
    const auto scene = read_scene(source_);
    Result<void> holds = scene ? condition(*scene) : scene.error();
    if (holds || holds.error().code == Errc::kUnsafe || since(start) >= patience) return holds;
  }
}

/// A mirror or a replica may first have to catch up. A problem that names its repair does not end
/// by waiting, unless it is from before the move.
Result<void> Rehearsal::await_health() const {
  const auto is_healthy = [start = Clock::now()](const Scene& scene) -> Result<void> {
    if (auto calm = expect_no_failure(scene.view); !calm || scene.view.problems.empty())
      return calm;
    for (const auto& each : scene.view.problems) {
      if (!each.command.empty() && since(start) > kLongestStaleFinding)
        return {Errc::kUnsafe, each.message};
    }
    return {Errc::kTimeout, scene.view.problems.front().message};
  };
  const auto silence = std::min<base::Milliseconds>(timeout_, std::chrono::seconds(30));
  Result<void> healthy = await(silence, is_healthy);
  if (healthy || healthy.error().code != Errc::kTimeout || silence == timeout_) return healthy;
  say_(cat("Waiting for the end of this problem: ", healthy.error().message));
  return await(timeout_ - silence, is_healthy);
}

Result<void> Rehearsal::begin() {
  const auto done = commit([this](xml::Element configuration) {
    write_record(configuration, record_);
    return remove_all(configuration);
  });
  return done ? Result<void>() : done.error();
}

Result<void> Rehearsal::move(const std::string& service, const std::string& node,
                             const std::function<void()>& on_arrival) {
  const auto view = change::read_view(source_);
  const auto subject = view ? change::find_subject(*view, service) : view.error();
  if (!subject) return subject.error();
  if (runs_on(*view, *subject, node)) return {};
  const change::TemporaryLocation location = change::steer_towards(source_, *subject, node);
  say_(cat("Moving ", service, " to ", node, "."));
  Result<void> done = change(change::set_temporary(timeout_, service, location).edit,
                             cat("Moved ", service, " to ", node));
  if (!done) return done;
  std::this_thread::sleep_for(kObservation);
  // An agent may need a monitor to give the score that a promotion needs.
  done = await(std::min<base::Milliseconds>(timeout_, std::chrono::minutes(1)),
               [&](const Scene& scene) -> Result<void> {
                 if (auto calm = expect_no_failure(scene.view); !calm) return calm;
                 if (change::has_arrived(scene.view, *subject, location)) return {};
                 return {Errc::kTimeout, cat(service, " did not move to ", node)};
               });
  if (done && on_arrival) on_arrival();
  if (done) done = change(remove_all);
  return done ? await_health() : done;
}

Result<void> Rehearsal::verify_fencing(const std::string& node, const Witness& witness) const {
  const auto scene = read_scene(source_);
  if (!scene) return scene.error();
  for (const policy::view::Node& other : scene->view.nodes) {
    if (other.name == node || other.kind != policy::NodeKind::kCluster) continue;
    if (scene->is_online(other.name) && (!witness.answers || witness.answers(other.name))) continue;
    return {Errc::kUnsafe, wrong_victim_text(node, other.name)};
  }
  if (!witness.answers || !witness.answers(node)) return {};
  if (policy::view::uses_witness(scene->view) && !scene->view.cluster.witness->has_devices) {
    return {Errc::kUnsafe, cat(node,
                               " has left the cluster but has not reset itself; see journalctl -u "
                               "systole-guard there")};
  }
  return {Errc::kUnsafe,
          cat(node,
              " still runs although its fence device has reported success, so that device "
              "probably switches another machine")};
}

Result<void> Rehearsal::fence(const std::string& node, const Witness& witness) {
  say_(cat("Draining ", node, "."));
  const auto drain = [&](xml::Element root) { return drain_temporarily(root, node, 2 * timeout_); };
  Result<void> done = change(drain, "Drained " + node);
  record_.fencing = node;
  if (done) done = change([&](xml::Element root) { return ban_fence_devices(root, node); });
  const auto cib = done ? source_.read_cib() : done.error();
  if (!cib) return cib.error();
  const policy::Plan plan = policy::plan(*cib->snapshot);
  say_(cat("Fencing ", node, "."));
  const Clock::time_point start = Clock::now();
  done = fences::fence_now(node, "reboot", plan.status->options, fences::Delays::kSkipped);
  const base::Milliseconds took = since(start);
  if (done) done = verify_fencing(node, witness);
  if (!done) return done;
  record_.fencing.clear();
  record_.power_off = std::max(record_.power_off, took);
  note_step(
      cat("Fenced ", node, " in ", text::duration_text(took), ", and no other node went down"));
  done = change([&](xml::Element root) {
    fences::store_power_off_time(root, facts::cluster_nodes(*cib->snapshot), node, took);
    return lift_fence_bans(root);
  });
  if (!done) return done;
  const bool has_device =
      std::ranges::any_of(plan.status->resources, &policy::Resource::is_fence_device);
  say_(cat("Waiting for ", node, ".",
           has_device ? " If its device only switches it off, switch it on." : ""));
  done = await(timeout_, [&](const Scene& scene) -> Result<void> {
    return scene.is_online(node) ? Result<void>()
                                 : base::Error{Errc::kTimeout, cat(node, " has not come back")};
  });
  if (done) note_step(cat(node, " was back after ", text::duration_text(since(start))));
  if (done && witness.reconnect) done = witness.reconnect(node);
  if (done) done = change(remove_all);
  return done ? await_health() : done;
}

Result<void> Rehearsal::hand_over(const std::string& heir) {
  record_.pending = std::exchange(record_.driver, heir);
  const auto done = commit([this](xml::Element configuration) {
    write_record(configuration, record_);
    return Result<void>();
  });
  return done ? Result<void>() : done.error();
}

Result<void> Rehearsal::move_all_home() {
  auto view = change::read_view(source_);
  for (const auto& [service, node] : record_.homes) {
    const auto subject = view ? change::find_subject(*view, service) : view.error();
    if (!subject) return subject.error();
    if (runs_on(*view, *subject, node)) continue;
    if (auto done = move(service, node); !done) return done;
    view = change::read_view(source_);
  }
  return {};
}

Result<void> Rehearsal::conclude(std::string_view result, const std::string& summary) {
  record_ = {record_.time, std::string(result), summary, record_.steps, record_.power_off};
  const auto scene = read_scene(source_);
  if (!scene) return scene.error();
  const auto done = commit([&](xml::Element configuration) {
    const Record present = find_record(configuration).value_or(Record());
    if (present.time != record_.time) return Result<void>();
    if (present.is_running()) write_record(configuration, record_);
    return scene->has_unclean_node() ? remove_all_but_fence_bans(configuration)
                                     : remove_all(configuration);
  });
  return done ? Result<void>() : done.error();
}

Result<void> Rehearsal::conclude(const Result<void>& outcome) {
  if (!outcome) return conclude(model::kDrillFailed, outcome.error().message);
  return conclude(model::kDrillPassed, record_.power_off.count() > 0
                                           ? "the services moved, and each node was fenced"
                                           : "the services moved; no node was fenced");
}

}  // namespace systole::crmd::drill_command
