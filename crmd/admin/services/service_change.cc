#include "crmd/admin/services/service_change.h"

#include <algorithm>

#include "crmd/admin/machines/start_conditions.h"
#include "crmd/admin/services/agent_text.h"
#include "crmd/admin/services/jobs.h"
#include "crmd/admin/services/kind.h"
#include "crmd/admin/services/service_index.h"
#include "crmd/admin/services/stopping.h"
#include "crmd/admin/services/unused_mount_points.h"
#include "crmd/admin/services/witness_cover.h"
#include "crmd/facts/fence_agents.h"
#include "crmd/facts/setting_names.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

/// `old` is null for a new member. Its parameters count as known.
base::Result<void> check_parameters(const Member& member, const Member* old) {
  const std::string agent = ocf::to_string(member.agent);
  facts::Names known(member.metadata.parameters.size());
  std::ranges::transform(member.metadata.parameters, known.begin(), &ocf::ParameterMetadata::name);
  for (const auto& [name, value] : member.parameters) {
    if (member.metadata.parameter(name) != nullptr ||
        (old != nullptr && old->parameters.contains(name)))
      continue;
    const auto intended = facts::intended_name(name, known);
    return {base::Errc::kUsage,
            base::cat(agent, " has no parameter '", name, "'",
                      intended ? base::cat("; did you mean ", *intended, "?") : "")};
  }
  const std::string embedded = member.note(kEmbeddedNames);
  for (const std::string_view name : base::split(embedded, " ")) {
    if (member.metadata.parameter(name) == nullptr) continue;
    return {base::Errc::kUsage, base::cat("write a comma before the parameter ", name,
                                          ", or put the value that contains it in quotes")};
  }
  for (const ocf::ParameterMetadata& parameter : member.metadata.parameters) {
    const bool has_default = !parameter.default_value.value_or("").empty();
    if (!parameter.required || has_default || member.parameters.contains(parameter.name)) continue;
    return {base::Errc::kUsage, base::cat(agent, " needs the parameter ", parameter.name)};
  }
  return {};
}

base::Result<void> complete_members(const Completion& completion, MetadataCache& cache) {
  std::vector<std::pair<const Member*, const Member*>> changed;
  for (Member& member : completion.after.members) {
    const Member* old = member.is_new ? nullptr : completion.before.existing(member.id);
    if (old != nullptr && old->parameters == member.parameters) continue;
    auto metadata = cache.load(member.agent);
    if (!metadata) return metadata.error();
    member.metadata = *std::move(metadata);
    changed.emplace_back(&member, old);
  }
  // In the order of the kinds, so that a guest sees the device of a new mirror.
  for (const Kind* kind : all_kinds()) {
    for (Member& member : completion.after.members) {
      if (&kind_of(member.agent) != kind) continue;
      if (auto done = kind->complete(completion, member); !done) return done;
    }
  }
  for (const auto& [member, old] : changed) {
    if (auto valid = check_parameters(*member, old); !valid) return valid;
  }
  return {};
}

/// The change is planned again after its steps. Somebody may have changed a service by then, and
/// perhaps in the same way.
base::Result<std::vector<Difference>> open_differences(xml::Element configuration,
                                                       std::vector<Difference> differences) {
  const auto is_as_wanted = [](const Member& present, const Member& wanted) {
    return present.agent == wanted.agent &&
           std::ranges::includes(present.parameters, wanted.parameters) &&
           std::ranges::includes(present.meta, wanted.meta);
  };
  const ServiceIndex index(configuration);
  for (Difference& each : differences) {
    if (each.is_removal() || have_same_members(each.before, each.after)) continue;
    const auto present = index.read(each.before.name);
    if (!present) return present.error();
    if (have_same_members(*present, each.before)) continue;
    if (!std::ranges::equal(present->members, each.after.members, is_as_wanted))
      return {base::Errc::kBusy,
              base::cat("somebody else has changed ", present->name, " meanwhile")};
    each.before = *present;
    each.after.members = present->members;
  }
  return differences;
}

void object_to_lost_storage(const Difference& difference, change::Preview& preview) {
  const std::string& name = difference.before.name;
  for (const Member& member : difference.before.members) {
    if (difference.after.existing(member.id) != nullptr ||
        change::has_id(preview.configuration.root(), member.id))
      continue;
    // A deleted member stops at once, while the members after it go on.
    if (member.is(model::AgentRole::kMount) && is_active_in(preview.prediction.before, member.id)) {
      preview.objections.push_back(base::cat(
          member.id, " would be unmounted while it is in use; first run: systole stop ", name));
    } else if (member.is(model::AgentRole::kMirror)) {
      preview.objections.push_back(base::cat(name, " would go on without the data of its mirror"));
    }
  }
}

}  // namespace

base::Result<void> ServiceChange::add(xml::Element configuration, Difference difference) {
  review_.nodes().leave_out_voters(configuration);
  if (!difference.is_removal() && difference.before.form == Service::Form::kAbsent) {
    review_.work().first_nodes[difference.after.name] =
        find_running_node(difference.after, review_.nodes());
  }
  base::Result<void> done = complete_members(
      {difference.before, difference.after, review_.nodes(), review_.work()}, metadata_);
  if (done) done = plan_jobs(configuration, difference, review_.nodes(), review_.work());
  if (!done) return done;
  first_starts_.add(difference);
  following_.add(configuration, difference, review_);
  differences_.push_back(std::move(difference));
  return {};
}

base::Result<void> ServiceChange::review_services(change::Preview& preview) {
  FirstStarts::hide_constraints(preview);
  if (preview.changes.empty()) return {};
  bool needs_device = false;
  for (const Difference& each : differences_) {
    if (each.is_removal()) continue;
    const std::string& name = each.after.name;
    if (review_.work().must_be_stopped.contains(name) &&
        is_active_in(preview.prediction.before, name)) {
      return {base::Errc::kBusy,
              base::cat("the data of ", name,
                        " cannot be copied while it runs; first run: systole stop ", name)};
    }
    if (each.after.is_stateless() && !each.before.is_stateless()) {
      preview.warnings.push_back(base::cat(name,
                                           " is stateless: it can run twice during a split of the "
                                           "network. When the split ends, one copy stays."));
    }
    object_to_lost_storage(each, preview);
    if (each.before.form != Service::Form::kAbsent) continue;
    needs_device = needs_device || !each.after.is_stateless();
    if (!source_.is_local())
      review_.work().warnings.insert(
          "The nodes are not checked. Disable the units on each of them.");
  }
  auto first = review_early_stops(differences_, preview);
  if (!first) return first.error();
  early_stops_ = *std::move(first);
  std::ranges::copy(review_.work().paused, std::back_inserter(early_stops_));
  if (!review_witness_cover(preview)) return {};
  if (!needs_device || !preview.prediction.after.cluster.lacks_fence_device) {
    change::object_to_outages(preview);
    return {};
  }
  preview.objections.emplace_back(
      "the service would not start without a fence device; see systole fence --help");
  preview.advice =
      base::cat(facts::kFencingChoices,
                ".\nFor a service without shared data, add --stateless; it then needs no device.");
  return {};
}

base::Result<change::Plan> ServiceChange::plan() {
  const auto edit = [this](xml::Element configuration) {
    const base::Result<void> done = first_edit_ ? first_edit_(configuration) : base::Result<void>();
    const auto open = done ? open_differences(configuration, differences_) : done.error();
    base::Result<void> written = open ? write_differences(configuration, *open) : open.error();
    if (written && last_edit_) written = last_edit_(configuration);
    if (!written) return written;
    following_.edit(configuration);
    cover_by_witness(configuration, *open, is_asked_);
    for (const std::string& id : review_.work().paused) change::remove_temporary(configuration, id);
    return first_starts_.steer(configuration, *open);
  };
  auto made = change::make_plan(source_, {.edit = edit});
  base::Result<void> done = made ? review_services(*made) : made.error();
  if (done) done = review_.review(*made);
  if (!done) return done.error();
  following_.add_steps(*made, review_);
  return made;
}

base::Result<int> ServiceChange::apply(change::Application& application) {
  auto made = plan();
  if (!made) return review_.runner().explain(made.error());
  const xml::Element before = made->cib.root().first_child("configuration");
  if (!early_stops_.empty())
    made->steps[Phase::kEarlyStop] = {
        early_stop_step(application, early_stops_, differences_, before)};
  first_starts_.add_steps(*made, application);
  if (const auto done = review_.run(application, *std::move(made)); !done) return done.error();
  if (application.is_confirmed()) {
    if (auto finished = first_starts_.finish(application, following_); !finished)
      return finished.error();
    release_unused_mount_points(source_, before, review_);
    remove_unused_conditions(source_, before, review_);
  }
  if (application.verdict() != change::Verdict::kRefused) {
    for (const std::string& line : review_.work().last_words) application.say(line);
  }
  return application.finish();
}

void remove_unused_conditions(const facts::Source& source, xml::Element before,
                              EditReview& review) {
  const machines::UnitNames earlier = machines::conditionable_units(before);
  if (!source.is_local() || earlier.empty()) return;
  const auto cib = source.read_cib();
  if (!cib) return;
  const machines::UnitNames managed =
      machines::conditionable_units(cib->document.root().first_child("configuration"));
  if (std::ranges::includes(managed, earlier)) return;
  machines::Runner& runner = review.runner();
  // The change is committed, so its steps must stay.
  runner.note_change();
  review.nodes().leave_out_voters(before);
  review.nodes().ask(
      [&](machines::Machine& node) { return machines::remove_conditions(node, managed, runner); });
  for (const auto& entry : review.nodes().unreachable()) {
    runner.say(base::cat("The start conditions stay on ",
                         entry.first.empty() ? "the nodes" : entry.first,
                         ". They lose their effect when the cluster runs there."));
  }
}

}  // namespace systole::crmd::services
