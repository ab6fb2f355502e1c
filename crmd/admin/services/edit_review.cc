#include "crmd/admin/services/edit_review.h"

#include <unistd.h>
#include <algorithm>

#include "crmd/admin/services/candidates.h"
#include "crmd/admin/services/claims.h"
#include "crmd/admin/services/kind.h"
#include "crmd/admin/services/standby_review.h"
#include "crmd/admin/services/unit_takeover.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

/// A user who may only read or write the CIB must not get failed calls of sudo for a plan.
bool may_ask_nodes(const cli::Call& call, Reach reach) {
  return reach != Reach::kOnlyValidation || ::geteuid() == 0 || call.has(machines::kSshUser);
}

bool has_steps(const change::Plan& plan, std::initializer_list<Phase> phases) {
  return std::ranges::any_of(plan.steps, [&](const auto& each) {
    return !each.second.empty() && std::ranges::count(phases, each.first) > 0;
  });
}

void object_to_double_claims(const change::Preview& preview,
                             const std::vector<Candidate>& candidates, Work& work) {
  const Claims before(preview.cib.root().first_child("configuration"));
  const Claims after(preview.configuration.root());
  for (const Candidate& each : candidates) {
    if (before.is_claimed_by(each.member)) continue;
    const auto free = after.check_free(each.member, each.member.id);
    if (!free) work.objections.insert(free.error().message);
  }
}

}  // namespace

EditReview::EditReview(cli::Call& call, const facts::Source& source, Reach reach)
    : call_(call),
      source_(source),
      reach_(reach),
      nodes_(call, source.is_local() && may_ask_nodes(call, reach),
             reach == Reach::kAllNodes ? machines::Prompts::kAllowed : machines::Prompts::kNever) {
  if (reach != Reach::kOnlyValidation) runner_.emplace(call);
}

machines::Runner& EditReview::runner() {
  CHECK(runner_.has_value());
  return *runner_;
}

base::Result<void> EditReview::examine(const change::Preview& preview) {
  const Takeover all{find_candidates(preview, again_), preview, nodes_, work_,
                     call_.has(change::kForce)};
  object_to_double_claims(preview, all.candidates, work_);
  for (const Candidate& each : all.candidates) {
    if (!each.is_managed) newcomers_.push_back(each.member);
  }
  if (all.candidates.empty() || !nodes_.is_local()) return {};
  if (const auto cluster = nodes_.cluster(); !cluster && reach_ == Reach::kAllNodes)
    return cluster.error();
  nodes_.leave_out_voters(preview.configuration.root());
  for (const policy::view::Node& node : preview.prediction.before.nodes) {
    // A change during an outage must not wait for ssh.
    if (reach_ == Reach::kOnlyValidation && node.state != policy::view::NodeState::kOnline)
      nodes_.give_up(node.name, node.name + ", which is not online");
  }
  all.ask([&](machines::Machine& node, const Candidate& each) {
    return validate_candidate(node, each, work_);
  });
  for (const Kind* kind : all_kinds()) {
    Takeover own = all;
    std::erase_if(own.candidates,
                  [&](const Candidate& each) { return &kind_of(each.member.agent) != kind; });
    if (own.candidates.empty()) continue;
    if (auto done = kind->take_over(own); !done) return done;
  }
  review_standbys(all, reach_ != Reach::kOnlyValidation);
  nodes_.ask([&](machines::Machine& node) { return plan_start_conditions(all, node); });
  return {};
}

/// Ansible may run the same command on several nodes at once. If another one has committed, a unit
/// that we started again would run twice.
bool EditReview::is_claimed_meanwhile() const {
  const auto cib = source_.read_cib();
  const xml::Element configuration =
      cib ? cib->document.root().first_child("configuration") : xml::Element();
  return configuration && std::ranges::any_of(newcomers_, [&](const Member& each) {
           return !check_unclaimed(configuration, each);
         });
}

void EditReview::report(change::Plan& plan) {
  using enum change::Phase;
  for (auto& [phase, steps] : work_.steps) machines::append(plan.steps[phase], std::move(steps));
  change::Warnings& warnings = plan.warnings;
  if (reach_ != Reach::kOnlyValidation) {
    warnings.insert(warnings.end(), work_.announcements.begin(), work_.announcements.end());
    plan.interrupts_otherwise = plan.interrupts_otherwise || has_steps(plan, {kInterruption});
    for (const std::string& program : work_.stopped)
      plan.other_interruptions.push_back(
          base::cat("Stop ", program, ": the cluster takes it over"));
    // The steps take time, and a stop can disturb other services, so the change is planned again
    // after them.
    plan.has_work = plan.has_work || has_steps(plan, {kInterruption, kDataMove}) ||
                    (plan.changes.empty() && has_steps(plan, {kPreparation}));
  } else if (has_steps(plan, {kSettings, kPreparation, kInterruption, kDataMove})) {
    warnings.emplace_back(
        "This file changes no machine, so the nodes can still start the new resources without the "
        "cluster. Afterwards, run systole check.");
  }
  if (reach_ == Reach::kOnlyValidation) plan.steps.clear();
  warnings.insert(warnings.end(), work_.warnings.begin(), work_.warnings.end());
  for (const auto& [node, message] : nodes_.unreachable()) {
    if (reach_ == Reach::kAllNodes) {
      plan.objections.push_back(base::cat("a node could not be checked: ", message));
    } else {
      warnings.push_back(base::cat("The resources were not checked on ",
                                   message.substr(0, message.find(":\n")), "."));
    }
  }
  for (const std::string& clause : work_.objections) {
    if (plan.changes.empty()) {
      warnings.push_back(clause + ".");
    } else {
      plan.objections.push_back(clause);
    }
  }
}

base::Result<void> EditReview::review(change::Plan& plan) {
  base::Result<void> done = examine(plan);
  if (done) report(plan);
  return done;
}

base::Result<bool> EditReview::run(change::Application& application, change::Plan plan) {
  using enum change::Phase;
  if (!has_steps(plan, {kSettings, kPreparation, kEarlyStop, kInterruption}))
    plan.steps.erase(kRestoration);
  for (auto& [phase, steps] : plan.steps) {
    for (machines::Step& step : steps) {
      // With the settings that were copied to it, the standby would run a second copy of the
      // service.
      if (phase == kEarlyStop || phase == kInterruption) step.is_taken_back_last = true;
      if (!step.take_back) continue;
      step.take_back = [this, undo = step.take_back]() -> base::Result<void> {
        if (is_claimed_meanwhile())
          return {base::Errc::kExists, "another command has given the service to the cluster"};
        return undo();
      };
    }
  }
  auto done = application.run(std::move(plan), &runner());
  return done ? done : runner().explain(done.error());
}

base::Result<int> EditReview::complete(change::Application& application, change::Plan plan) {
  const base::Result<void> reviewed = review(plan);
  const auto done = reviewed ? run(application, std::move(plan)) : reviewed.error();
  return done ? base::Result<int>(application.finish()) : done.error();
}

}  // namespace systole::crmd::services
