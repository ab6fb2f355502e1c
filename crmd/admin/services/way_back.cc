#include "crmd/admin/services/way_back.h"

#include <algorithm>

#include "crmd/admin/change/subject.h"
#include "crmd/admin/mirrors/directory.h"
#include "crmd/admin/services/jobs.h"
#include "crmd/admin/services/mirror_directories.h"
#include "crmd/admin/services/service_change.h"
#include "crmd/admin/services/stopping.h"
#include "crmd/admin/services/unused_mount_points.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"

namespace systole::crmd::services {
namespace {

using base::cat;
using base::Errc;
using base::Result;

std::string mirror_name_of(const Service& service) {
  const Member* mirror = service.first(model::AgentRole::kMirror);
  return mirror == nullptr ? "" : mirror->identity();
}

bool belongs_to_mirror(const Member& member, const Service& service) {
  return member.is_companion || is_cover(member) ||
         (member.traits().is_mount_agent() &&
          std::ranges::count(mirrored_directories(service), member.identity()) > 0);
}

class PlainService {
 public:
  PlainService(change::Application& application, EditReview& edit, const Service& service,
               machines::Machine& node)
      : application_(application),
        edit_(edit),
        service_(service),
        node_(node),
        directories_(mirrored_directories(service)),
        way_(application, service, node) {}

  Result<int> run(xml::Element before) {
    auto plan = application_.plan(way_.pausing());
    const Result<void> reviewed = plan ? review_plan(*plan) : plan.error();
    const auto paused = reviewed ? edit_.run(application_, *std::move(plan)) : reviewed.error();
    if (!paused) return paused.error();
    if (application_.is_declined()) return application_.finish();
    if (const auto copied = way_.copy_data(edit_.runner()); !copied) {
      // The copy needs the mounts, but a service that was stopped must stay so.
      if (change::is_disabled(change::find_resource(before, service_.name).value_or({})))
        static_cast<void>(way_.stop_service());
      way_.resume();
      return {copied.error().code,
              cat(copied.error().message, "\n", service_.name, " stays in the cluster.")};
    }
    if (const auto left = leave_cluster(); !left) return edit_.runner().explain(left.error());
    release_unused_mount_points(application_.source(), before, edit_);
    remove_unused_conditions(application_.source(), before, edit_);
    for (const machines::Step& step : starts_) {
      const auto done = edit_.runner().run({step});
      if (done) continue;
      // A program must not start without its mount, or without the program before it.
      application_.add_difference(cat(done.error().message, ". The cluster has deleted ",
                                      service_.name, "; do the rest of the plan by hand"));
      break;
    }
    return application_.finish();
  }

 private:
  Result<void> leave_cluster() {
    Result<void> done = way_.stop_service();
    if (done) done = way_.put_copies_in_place();
    if (done) done = way_.delete_service();
    return done && !directories_.empty() ? way_.departure().mark_mirror_as_obsolete() : done;
  }

  Result<void> plan_starts(change::Preview& preview) {
    for (const Member& member : service_.members) {
      if (belongs_to_mirror(member, service_)) continue;
      auto steps = kind_of(member.agent).run_without_cluster(node_, member);
      if (!steps) return steps.error();
      for (const machines::Step& step : *steps) {
        if (!step.description.empty()) preview.warnings.push_back("Then: " + step.description);
      }
      if (member.is(model::AgentRole::kAddress)) {
        preview.warnings.push_back(cat("The address ", member.identity(),
                                       " ends with the service; ",
                                       "clients must use an address of ", node_.name(), "."));
      } else if (steps->empty() && !member.is(model::AgentRole::kCheck)) {
        preview.warnings.push_back(cat(member.id, " needs the cluster, and stays stopped."));
      }
      machines::append(starts_, *std::move(steps));
    }
    std::vector<std::string> jobs = service_.jobs;
    for (const Member& member : service_.members) {
      if (member.agent.type.ends_with(".timer")) jobs.push_back(member.agent.type);
    }
    edit_.nodes().leave_out_voters(preview.configuration.root());
    for (const std::string& job : jobs) {
      preview.warnings.push_back(cat("Then only ", node_.name(), " keeps and runs ", job, "."));
      machines::append(starts_, release_job(job, node_.name(), edit_.nodes()));
    }
    return {};
  }

  Result<void> review_plan(change::Plan& preview) {
    const std::string& name = service_.name;
    for (const std::string& node : change::nodes_of(preview.prediction.before, name, false)) {
      if (node == node_.name()) continue;
      return {Errc::kBusy,
              cat(name, " runs on ", node, "; first run: systole move ", name, " ", node_.name())};
    }
    preview.has_work = true;
    preview.is_temporary = true;
    preview.must_settle = true;
    if (!directories_.empty()) {
      preview.warnings.push_back(cat("The data of ", base::join(directories_, " and "),
                                     " are copied from the mirror to ", node_.name(),
                                     ". A later 'service add' overwrites the mirror with them."));
    }
    preview.warnings.push_back(cat(name, " is then deleted, with its constraints."));
    const auto stopped = change::make_preview({stopping({name}), application_.source()});
    if (!stopped) return stopped.error();
    object_to_running(*stopped, name, preview);
    preview.prediction.outages = stopped->prediction.outages;
    change::object_to_outages(stopped->prediction, preview);
    return plan_starts(preview);
  }

  change::Application& application_;
  EditReview& edit_;
  const Service& service_;
  machines::Machine& node_;
  std::vector<std::string> directories_;
  WayBack way_;
  machines::Steps starts_;
};

}  // namespace

WayBack::WayBack(change::Application& application, Service service, machines::Machine& node)
    : application_(application),
      service_(std::move(service)),
      node_(node),
      departure_(node, mirror_name_of(service_), mirrored_directories(service_)) {}

change::ChangeRequest WayBack::pausing() const {
  if (mirrored_directories(service_).empty()) return stopping({service_.name});
  return {.edit = [this](xml::Element configuration) {
    for (const xml::Element each : resources_of(configuration, service_.name))
      change::remove_value(each, change::kMeta, "target-role");
    Result<void> done =
        keep_on_node(configuration, service_.name, node_.name(), mirrors::kCopyTimeout);
    const Member* user = service_.first_after_mounts();
    return done && user != nullptr ? stopping({user->id}).edit(configuration) : done;
  }};
}

Result<void> WayBack::copy_data(machines::Runner& runner) {
  const auto view = change::read_view(application_.source());
  if (!view) return view.error();
  for (const Member& member : service_.members) {
    if (member.is_companion || member.traits().is_mount_agent() || !is_active_in(*view, member.id))
      continue;
    return {Errc::kBusy, cat(member.id, " has not stopped; see systole status")};
  }
  return runner.run_before_commit(departure_.copying_steps());
}

/// A result that differs from the prediction is no error, so each caller checks what it needs.
Result<void> WayBack::commit(const change::ChangeRequest& request) {
  const auto done = application_.commit(request);
  return done ? Result<void>() : done.error();
}

void WayBack::resume() {
  const auto edit = [this](xml::Element configuration) {
    change::remove_temporary(configuration, leading_resource(configuration, service_.name));
    for (const Member& member : service_.members)
      change::remove_temporary(configuration, member.id);
    return Result<void>();
  };
  // Otherwise the status names the constraint and the command that removes it.
  static_cast<void>(commit({.edit = edit}));
}

Result<void> WayBack::stop_service() {
  const Result<void> done = commit(stopping({service_.name}));
  const auto view = done ? change::read_view(application_.source()) : done.error();
  if (!view) return view.error();
  const auto is_active = [&](const Member& each) {
    return std::ranges::any_of(view->resources, [&](const policy::view::Resource& resource) {
      return resource.configured_id == each.id && !resource.nodes.empty();
    });
  };
  if (std::ranges::none_of(service_.members, is_active)) return {};
  return {Errc::kBusy, cat(service_.name, " has not stopped; see systole status")};
}

Result<void> WayBack::put_copies_in_place() {
  const auto sentences = departure_.put_copies_in_place();
  if (!sentences) return sentences.error();
  for (const std::string& sentence : *sentences) application_.say(sentence);
  return {};
}

Result<void> WayBack::delete_service(const std::function<void(xml::Element)>& further) {
  return commit({.edit = [&](xml::Element configuration) {
    if (further) further(configuration);
    return write_differences(configuration, {{service_, {service_.name}}});
  }});
}

Result<int> make_plain_service(cli::Call& call, change::Application& application,
                               const std::string& name, const std::string& node) {
  if (!application.source().is_local())
    return {Errc::kUsage, "--keep-on works only on a node of the cluster"};
  const auto cib = application.source().read_cib();
  if (!cib) return cib.error();
  const xml::Element before = cib->document.root().first_child("configuration");
  if (!before) return {Errc::kPermission, "the CIB has no configuration that you may read"};
  const auto service = read_service(before, name);
  if (!service) return service.error();
  if (service->form == Service::Form::kAbsent) return change::find_resource(before, name).error();
  if (service->form != Service::Form::kGroup ||
      (mirrored_mount(*service) != nullptr && mirrored_directories(*service).empty()))
    return {Errc::kUsage,
            cat("--keep-on needs a service that 'service add' has made, and ", name, " is none")};
  EditReview edit(call, application.source(), Reach::kAllNodes);
  const auto cluster = edit.nodes().cluster();
  const auto machine = cluster ? (*cluster)->session(node) : cluster.error();
  if (!machine) return machine.error();
  return PlainService(application, edit, *service, **machine).run(before);
}

void object_to_emptied_directories(change::Preview& preview) {
  const xml::Element before = preview.cib.root().first_child("configuration");
  const xml::Element after = preview.configuration.root();
  for (const cib::ServiceElements& each : cib::find_services(before)) {
    if (each.companions.empty()) continue;
    const std::string name(each.main.id());
    const Service service = read_service(before, name).value_or({});
    for (const Member& member : service.members) {
      if (member.is_companion || is_cover(member) || !belongs_to_mirror(member, service) ||
          change::has_id(after, member.id))
        continue;
      preview.objections.push_back(cat(member.identity(),
                                       " would be empty, because its data are on the mirror; use "
                                       "systole service remove ",
                                       name, " --keep-on NODE"));
    }
  }
}

}  // namespace systole::crmd::services
