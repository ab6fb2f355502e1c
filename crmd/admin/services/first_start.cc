#include "crmd/admin/services/first_start.h"

#include <algorithm>

#include "crmd/admin/change/subject.h"
#include "crmd/admin/services/kind.h"
#include "crmd/admin/services/mirror_directories.h"
#include "crmd/admin/services/stopping.h"
#include "lib/base/strings.h"
#include "lib/ocf/unit_name.h"
#include "lib/text/masking.h"

namespace systole::crmd::services {
namespace {

using base::cat;
using base::Result;

/// The user's own wishes for the place come first.
bool may_be_steered(const Service& service, const std::string& node) {
  const Relations& relations = service.relations;
  const std::string preferred = relations.prefer.value_or("none");
  return relations.with.empty() && relations.apart_from.empty() &&
         (preferred == "none" || base::equal_ignoring_case(preferred, node));
}

bool is_online(const facts::Source& source, const std::string& node) {
  const auto view = change::read_view(source);
  return view && std::ranges::any_of(view->nodes, [&](const policy::view::Node& each) {
           return each.name == node && each.state == policy::view::NodeState::kOnline &&
                  !each.standby && !each.maintenance;
         });
}

using Operations = std::vector<change::Operation>;

/// The last failed operation of a member, or null.
const change::Operation* last_failure(const Operations& all, const Member& member) {
  const auto found = std::find_if(all.rbegin(), all.rend(), [&](const change::Operation& each) {
    return each.failed && each.configured_id() == member.id;
  });
  return found == all.rend() ? nullptr : &*found;
}

/// A program that ends at once has a good start and a failed monitor. One such failure can pass.
bool has_start_failed(const Service& service, const Operations& operations) {
  int failures = 0;
  for (const change::Operation& each : operations) {
    const auto is_own = [&](const Member& member) { return each.configured_id() == member.id; };
    if (each.failed && std::ranges::any_of(service.members, is_own))
      failures += each.name == "start" ? 2 : 1;
  }
  return failures >= 2;
}

/// Whether the cluster has got past the mounts, so that a program may have written to them.
bool may_have_written(const Service& service, const Operations& operations) {
  return std::ranges::any_of(service.members, [&](const Member& member) {
    const auto is_own = [&](const change::Operation& each) {
      return each.configured_id() == member.id;
    };
    return !member.is_companion && !member.traits().is_mount_agent() &&
           std::ranges::any_of(operations, is_own);
  });
}

}  // namespace

std::string find_running_node(const Service& service, Nodes& nodes) {
  Origin origin;
  std::map<std::string, int> programs;
  nodes.ask([&](machines::Machine& node) {
    for (const Member& member : service.members) {
      if (kind_of(member.agent).is_running(node, member)) ++programs[node.name()];
    }
    return Result<void>();
  });
  const auto best = std::ranges::max_element(programs, {}, [&](const auto& each) {
    return std::pair(each.second, origin.rank_of(each.first, nodes));
  });
  return best == programs.end() ? "" : best->first;
}

void FirstStarts::add(const Difference& difference) {
  const Service& service = difference.after;
  if (difference.is_removal() || difference.before.form != Service::Form::kAbsent) {
    changes_others_ = changes_others_ || difference.is_removal() ||
                      !have_same_members(difference.before, service);
    return;
  }
  added_.push_back(service);
  const std::string& node = review_.work().first_nodes[service.name];
  if (!node.empty() && may_be_steered(service, node) && is_online(source_, node))
    nodes_[service.name] = node;
}

Result<void> FirstStarts::steer(xml::Element configuration,
                                const std::vector<Difference>& written) const {
  for (const Difference& each : written) {
    const auto node = nodes_.find(each.after.name);
    if (node == nodes_.end() || each.before.form != Service::Form::kAbsent) continue;
    if (auto done =
            keep_on_node(configuration, node->first, node->second, std::chrono::minutes(30));
        !done)
      return done;
  }
  return {};
}

void FirstStarts::hide_constraints(change::Preview& preview) {
  std::erase_if(preview.changes, [](const change::ObjectChange& each) {
    return each.id.starts_with(change::kTemporaryPrefix) &&
           each.kind == change::ObjectChange::Kind::kAdded;
  });
}

void FirstStarts::add_steps(change::Plan& plan, change::Application& application) {
  for (const auto& each : nodes_) {
    const std::string resource = leading_resource(plan.configuration.root(), each.first);
    guardians_.try_emplace(resource, std::string(model::kPlacementClient))
        .first->second.add_to(plan, application, resource);
  }
  // Until they are written, the ids of the members are only suggestions.
  for (Service& each : added_)
    each = read_service(plan.configuration.root(), each.name).value_or({each.name});
  if (added_.size() != 1 || changes_others_ || !review_.nodes().is_local()) return;
  const Service& service = added_.front();
  const std::string& name = review_.work().first_nodes[service.name];
  // Only the cluster has run a service that ran nowhere, so there is no earlier state to return to.
  const auto cluster = review_.nodes().cluster();
  const auto node = cluster && !name.empty() ? (*cluster)->session(name) : nullptr;
  if (!node || *node == nullptr) return;
  WayBack& way = way_back_.emplace(application, service, **node);
  plan.abandons = [this](const Operations& operations) {
    has_failed_ = review_.runner().can_take_back() && has_start_failed(added_.front(), operations);
    return has_failed_;
  };
  if (mirrored_directories(service).empty()) return;
  // This runs after the mirror has returned the original directories, and before the programs
  // start.
  const auto put_in_place = [&way] { return way.put_copies_in_place(); };
  machines::Steps& moves = plan.steps[Phase::kDataMove];
  moves.insert(moves.begin(), machines::closing_take_back(put_in_place))->protects_earlier_steps =
      true;
  moves.push_back(machines::passive_step([&way] { return way.departure().skip_unchanged(); }));
}

void FirstStarts::show_errors(change::Application& application) const {
  const auto cluster = review_.nodes().is_local() ? review_.nodes().cluster() : nullptr;
  if (!cluster || *cluster == nullptr) return;
  for (const Service& service : added_) {
    for (const Member& member : service.members) {
      const change::Operation* failure = last_failure(application.operations(), member);
      if (failure == nullptr || ocf::resolved_standard(member.agent) != "systemd") continue;
      const std::string unit = ocf::unit_name(member.agent.type);
      const auto node = (*cluster)->session(failure->node);
      const auto log = node ? (*node)->run({{"journalctl", "--quiet", "--no-pager", "--output=cat",
                                             "--lines=15", "--unit", unit}})
                            : node.error();
      if (!log || log->empty()) continue;
      application.say(cat("The journal of ", unit, " on ", failure->node, " ends with:"));
      for (const std::string_view line : base::split(*log, "\n"))
        application.say("  " + text::mask_text(line));
    }
  }
}

Result<void> FirstStarts::take_back(change::Application& application, const Following& following) {
  CHECK(way_back_.has_value());
  WayBack& way = *way_back_;
  const std::string& name = added_.front().name;
  application.say(cat(name, " has not started, so the change is taken back."));
  Result<void> done;
  if (may_have_written(added_.front(), application.operations())) {
    const auto paused = application.commit(way.pausing());
    // A failure of the copy must not take the earlier steps back while the cluster has the service.
    machines::Steps earlier = review_.runner().set_steps_aside();
    done = paused ? way.copy_data(review_.runner()) : paused.error();
    review_.runner().replace_steps(std::move(earlier));
    if (!done) way.resume();
  }
  if (done) done = way.stop_service();
  if (done) done = way.delete_service(std::bind_front(&Following::take_back, &following));
  if (!done) {
    return {done.error().code, cat(done.error().message, "\n", name,
                                   " stays in the cluster, with its data. Repair it, ",
                                   "or see --keep-on in systole service remove --help.")};
  }
  const base::Error left = review_.runner().take_back({base::Errc::kIo, ""});
  if (!left.message.empty())
    return {left.code, cat(name, " is deleted, but the machines are not as before:", left.message)};
  application.say("The machines are as they were before.");
  return {};
}

Result<void> FirstStarts::finish(change::Application& application, const Following& following) {
  const change::Verdict verdict = application.verdict();
  // Until the cluster has settled, the guardians keep the constraints.
  if (verdict != change::Verdict::kSettled && verdict != change::Verdict::kDiffers) return {};
  if (verdict == change::Verdict::kDiffers) show_errors(application);
  Result<void> done = has_failed_ ? take_back(application, following) : Result<void>();
  for (auto& [resource, guardian] : guardians_) guardian.remove_now(application, resource);
  return done;
}

}  // namespace systole::crmd::services
