#include "crmd/admin/cli/service/actions.h"

#include <algorithm>

#include "crmd/admin/machines/start_conditions.h"
#include "crmd/admin/services/description.h"
#include "crmd/admin/services/jobs.h"
#include "crmd/admin/services/mirror_directories.h"
#include "crmd/admin/services/own_folders.h"
#include "crmd/admin/services/service_change.h"
#include "crmd/admin/services/stopping.h"
#include "crmd/admin/services/unused_mount_points.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"

namespace systole::crmd::service_command {
namespace {

using Derivation = std::function<base::Result<services::Service>(const services::Service&,
                                                                 xml::Element configuration)>;

/// Reads the service, and gives `work` its difference from the value that `derive` makes of it.
base::Result<void> plan_difference(const facts::Source& source, const std::string& name,
                                   services::ServiceChange& work, const Derivation& derive) {
  const auto cib = source.read_cib();
  if (!cib) return cib.error();
  const xml::Element configuration = cib->document.root().first_child("configuration");
  if (!configuration)
    return {base::Errc::kPermission, "the CIB has no configuration that you may read"};
  work.review().nodes().leave_out_voters(configuration);
  const auto before = services::read_service(configuration, name);
  const auto after = before ? derive(*before, configuration) : before;
  const auto added = after ? work.add(configuration, {*before, *after}) : after.error();
  return added ? added : work.review().runner().explain(added.error());
}

void note_named_jobs(const services::Words& words, services::ServiceChange& work) {
  work.review().work().named_jobs.insert_range(services::jobs_in(words).value_or({}));
}

void describe_removal(const services::Service& present, const std::string& name,
                      change::Plan& plan) {
  plan.warnings.push_back(present.form == services::Service::Form::kAbsent
                              ? base::cat("There is no resource ", name, ".")
                              : base::cat(name, " is then deleted, with its constraints."));
  if (!present.jobs.empty()) {
    plan.warnings.push_back(base::cat(
        "Its jobs stay on the nodes, but do not run: ", base::join(present.jobs, ", "), "."));
  }
  if (const services::Member* mirror = present.first(model::AgentRole::kMirror)) {
    plan.warnings.push_back(
        base::cat("The mirror keeps its data. The same 'service add' brings them back",
                  mirror->identity() == name ? "" : ", with the old name " + mirror->identity(),
                  ". 'systole mirror delete ", mirror->identity(), "' frees its disks."));
  }
  if (const auto emptied = services::mirrored_directories(present); !emptied.empty()) {
    plan.warnings.push_back(base::cat(base::join(emptied, " and "),
                                      " will be empty on all nodes. To go on with the ",
                                      "data on one server, add --keep-on NODE."));
  }
}

}  // namespace

base::Result<int> add_service(cli::Call& call, change::Application& application,
                              const std::string& name) {
  services::ServiceChange work(call, application.source());
  const auto planned = plan_difference(
      application.source(), name, work,
      [&](const services::Service& present,
          xml::Element configuration) -> base::Result<services::Service> {
        // An earlier run may have been forced while a node could not be reached.
        for (const services::Member& member : present.members)
          work.review().examine_again(member.id);
        services::Words words = services::read_words(call);
        if (!call.has(services::kNoOwnFolders)) {
          auto more = services::with_own_folders(std::move(words), present, configuration,
                                                 work.review().nodes(), work.review().work());
          if (!more) return more.error();
          words = *std::move(more);
        }
        note_named_jobs(words, work);
        auto service = services::as_added(present, words);
        if (service && present.form == services::Service::Form::kAbsent &&
            !std::ranges::contains(words.values(services::kJob), services::kNoJob))
          services::propose_jobs(*service, work.review().nodes(), work.review().work());
        return service;
      });
  return planned ? work.apply(application) : planned.error();
}

base::Result<int> change_service(cli::Call& call, change::Application& application,
                                 const std::string& name) {
  const services::Words added = services::read_words(call);
  if (added.empty() && !call.has(kRemove) && !call.has(kIndependentOf))
    return {base::Errc::kUsage, "say what to change; see systole service change --help"};
  services::ServiceChange work(call, application.source());
  note_named_jobs(added, work);
  const auto planned = plan_difference(
      application.source(), name, work, [&](services::Service present, xml::Element) {
        services::Relations& relations = present.relations;
        for (const std::string& other : call.values(kIndependentOf)) {
          for (auto* names : {&relations.with, &relations.apart_from, &relations.after})
            std::erase(*names, other);
        }
        return services::as_changed(present, added, call.values(kRemove));
      });
  if (!planned) return planned.error();
  work.begin_with([&](xml::Element configuration) -> base::Result<void> {
    for (const std::string& other : call.values(kIndependentOf)) {
      if (auto done = services::make_independent(configuration, name, other); !done) return done;
    }
    return {};
  });
  return work.apply(application);
}

base::Result<int> remove_service(cli::Call& call, change::Application& application,
                                 const std::string& name) {
  if (const auto node = call.value(kKeepOn))
    return services::make_plain_service(call, application, name, *node);
  const auto cib = application.source().read_cib();
  if (!cib) return cib.error();
  const xml::Element before = cib->document.root().first_child("configuration");
  if (!before) return {base::Errc::kPermission, "the CIB has no configuration that you may read"};
  const auto present = services::read_service(before, name);
  if (!present) return present.error();
  const change::ChangeRequest erase{.edit = [&](xml::Element configuration) {
    return services::write_differences(configuration, {{*present, {name}}});
  }};
  auto plan = application.plan(services::stopping({name}));
  const bool stops_first = plan && !plan->changes.empty();
  if (plan && !stops_first) plan = application.plan(erase);
  if (!plan) return plan.error();
  plan->must_settle = plan->is_temporary = stops_first;
  describe_removal(*present, name, *plan);
  services::object_to_running(*plan, name, *plan);
  change::object_to_outages(plan->prediction, *plan);
  services::EditReview nodes(call, application.source(), services::Reach::kWherePossible);
  auto done = application.run(*std::move(plan), &nodes.runner());
  if (done && !*done && (stops_first || application.is_declined())) return application.finish();
  if (done && stops_first) done = application.commit(erase, false);
  if (!done) return done.error();
  services::release_unused_mount_points(application.source(), before, nodes);
  services::remove_unused_conditions(application.source(), before, nodes);
  return application.finish();
}

base::Result<int> add_start_conditions(cli::Call& call, change::Application& application,
                                       const std::string& name) {
  if (!application.source().is_local())
    return {base::Errc::kUsage, "'guard' works only on a node of the cluster"};
  services::EditReview edit(call, application.source(), services::Reach::kAllNodes);
  if (const auto cluster = edit.nodes().cluster(); !cluster) return cluster.error();
  auto plan = application.plan({});
  if (!plan) return plan.error();
  const xml::Element configuration = plan->configuration.root();
  const auto service = change::find_resource(configuration, name);
  if (!service) return service.error();
  machines::UnitNames units = machines::conditionable_units(*service);
  std::erase_if(units, [all = machines::conditionable_units(configuration)](
                           const std::string& unit) { return !all.contains(unit); });
  if (units.empty())
    return {base::Errc::kUsage,
            base::cat(name, " has no resource of the class systemd outside of a clone")};
  edit.nodes().leave_out_voters(configuration);
  edit.nodes().ask([&](machines::Machine& node) -> base::Result<void> {
    const auto missing = machines::missing_conditions(node, configuration, units);
    if (!missing) return missing.error();
    for (const auto& condition : *missing)
      plan->warnings.push_back(base::cat(condition.first, " will start on ", node.name(),
                                         " only while the cluster runs ", name, " there."));
    machines::append(plan->steps[change::Phase::kPreparation],
                     machines::condition_steps(node, *missing, {}));
    // The observer then reads the triggers and the limits of the units again.
    if (!call.has(change::kDryRun)) return node.execute({{observer::program_path(), "refresh"}});
    return {};
  });
  plan->has_work = !edit.nodes().unreachable().empty();
  return edit.complete(application, *std::move(plan));
}

}  // namespace systole::crmd::service_command
