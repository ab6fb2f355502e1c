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

machines::Steps EditReview::steps() const {
  machines::Steps all = work_.settings;
  machines::append(all, work_.preparations);
  for (machines::Step step : work_.interruptions) {
    // With the settings that were copied to it, the standby would run a second copy of the service.
    step.is_taken_back_last = true;
    all.push_back(std::move(step));
  }
  if (!all.empty()) machines::append(all, work_.restorations);
  machines::append(all, work_.data_moves);
  return all;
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

void EditReview::report(change::Preview& preview, change::Review& found) const {
  change::Warnings& warnings = preview.warnings;
  if (reach_ != Reach::kOnlyValidation) {
    warnings.insert(warnings.end(), work_.announcements.begin(), work_.announcements.end());
    found.interrupts = found.interrupts || !work_.interruptions.empty();
    for (const std::string& program : work_.stopped)
      found.interruptions.push_back(base::cat("Stop ", program, ": the cluster takes it over"));
    // The steps take time, and a stop can disturb other services, so the change is planned again
    // after them.
    found.has_work = found.has_work || !work_.interruptions.empty() || !work_.data_moves.empty() ||
                     (preview.changes.empty() && !work_.preparations.empty());
  } else if (!steps().empty()) {
    warnings.emplace_back(
        "This file changes no machine, so the nodes can still start the new resources without the "
        "cluster. Afterwards, run systole check.");
  }
  warnings.insert(warnings.end(), work_.warnings.begin(), work_.warnings.end());
  for (const auto& [node, message] : nodes_.unreachable()) {
    if (reach_ == Reach::kAllNodes) {
      found.objections.push_back(base::cat("a node could not be checked: ", message));
    } else {
      warnings.push_back(base::cat("The resources were not checked on ",
                                   message.substr(0, message.find(":\n")), "."));
    }
  }
  for (const std::string& clause : work_.objections) {
    if (preview.changes.empty()) {
      warnings.push_back(clause + ".");
    } else {
      found.objections.push_back(clause);
    }
  }
}

change::Change EditReview::around(change::Change edit) {
  edit.review = [this, own = edit.review](change::Preview& preview, change::Review& found) {
    base::Result<void> done = own ? own(preview, found) : base::Result<void>();
    if (done) done = examine(preview);
    if (done) report(preview, found);
    return done;
  };
  if (!runner_) return edit;
  edit.prepare = [this](const change::Preview& preview) -> base::Result<void> {
    for (const Work::Offer& offer : work_.offers) {
      if (!call_.has(change::kYes) && change::confirm(offer.question))
        work_.settings.push_back(offer.step);
    }
    machines::Steps all = steps();
    for (machines::Step& step : all) {
      if (!step.take_back) continue;
      step.take_back = [this, undo = step.take_back]() -> base::Result<void> {
        if (is_claimed_meanwhile())
          return {base::Errc::kExists, "another command has given the service to the cluster"};
        return undo();
      };
    }
    if (!preview.changes.empty()) machines::append(all, last_steps_);
    if (all.empty()) runner().note_change();
    const base::Result<void> done = runner().run_before_commit(all);
    return done ? done : runner().explain(done.error());
  };
  edit.take_back = [this](const base::Error& error) {
    return steps().empty() ? error : runner().explain(runner().take_back(error));
  };
  return edit;
}

}  // namespace systole::crmd::services
