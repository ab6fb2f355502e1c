// systole service add.

#include "crmd/cli/service/actions.h"
#include "crmd/facts/fence_agents.h"
#include "crmd/mirrors/configured.h"
#include "crmd/mirrors/resource_file.h"
#include "crmd/mirrors/setup.h"
#include "crmd/services/balancer.h"
#include "crmd/services/companions.h"
#include "crmd/services/group.h"
#include "crmd/services/node_work.h"
#include "lib/base/strings.h"

namespace systole::crmd::service_command {
namespace {

/// One run of the command.
class Addition {
 public:
  Addition(cli::Call& call, const facts::Source& source, std::string name)
      : call_(call),
        source_(source),
        name_(std::move(name)),
        options_(read_service_options(call)),
        runner_(call),
        work_(call, runner_) {}

  /// Changes nothing.
  base::Result<void> survey() {
    const auto cib = source_.read_cib();
    if (!cib) return cib.error();
    const xml::Element configuration = cib->document.root().first_child("configuration");
    base::Result<void> done = services::check_service_name(name_);
    if (done) done = survey_mirror(configuration);
    if (done) done = survey_directors();
    auto members = done ? services::plan_members(name_, options_) : done.error();
    if (!members) return members.error();
    members_ = *std::move(members);
    if (done = services::read_metadata(members_); !done || !source_.is_local()) return done;
    return work_.survey(configuration, members_);
  }

  change::Change change() {
    const auto edit = [this](xml::Element configuration) {
      const auto put = services::put_service(configuration, name_, members_);
      return put ? services::put_relations(configuration, name_, read_relations(call_)) : put;
    };
    return {.request = {.edit = edit},
            .review = [this](change::Preview& preview,
                             change::Review& found) { return review(preview, found); },
            .prepare = [this](const change::Preview& preview) { return prepare(preview); }};
  }

  std::vector<std::string> last_words() const {
    return options_.balancer
               ? services::advice_for_real_servers(*options_.balancer, options_.addresses)
               : std::vector<std::string>();
  }
  base::Error explain(const base::Error& error) const { return runner_.explain(error); }

 private:
  base::Result<void> survey_mirror(xml::Element configuration) {
    const std::vector<std::string> given = call_.values(kMirror);
    if (given.empty() && !call_.has(kFrom) && !call_.has(kOn)) return {};
    if (given.size() != 1)
      return {base::Errc::kUsage, "give one --mirror; --from and --on need it"};
    auto request = mirrors::parse_mirror(name_, given.front());
    if (request && (options_.stateless || !source_.is_local())) {
      return {base::Errc::kUsage, "--mirror works only on a node, and not with --stateless"};
    }
    const auto cluster = request ? work_.cluster() : request.error();
    if (!cluster) return cluster.error();
    request->from = call_.value(kFrom).value_or("");
    const std::string named = call_.value(kOn).value_or("");
    const std::vector<std::string_view> names = base::split(named, ",");
    request->nodes.assign(names.begin(), names.end());
    auto setup = mirrors::survey_mirror(**cluster, *std::move(request),
                                        change::has_id(configuration, name_));
    if (!setup) return setup.error();
    const auto existing = mirrors::find_mirror(configuration, name_);
    const bool is_native =
        !existing || existing->is_native || !change::has_id(configuration, name_);
    options_.mirror =
        services::MirroredMount{mirrors::device_in(setup->text), setup->request.directory,
                                setup->request.type, setup->request.nodes, is_native};
    mirror_ = *std::move(setup);
    return {};
  }

  base::Result<void> survey_directors() {
    if (!call_.has(kBalance) && !call_.has(kTo) && !call_.has(kMethod)) return {};
    auto balancer =
        services::parse_balancer(call_.values(kBalance), base::join(call_.values(kTo), ","),
                                 call_.value(kMethod).value_or("dr"));
    if (!balancer) return balancer.error();
    if (source_.is_local()) {
      const auto cluster = work_.cluster();
      if (auto done = cluster ? services::complete_balancer(**cluster, *balancer) : cluster.error();
          !done) {
        return done;
      }
    }
    options_.balancer = *std::move(balancer);
    return {};
  }

  base::Result<void> review(change::Preview& preview, change::Review& found) {
    if (preview.changes.empty()) {
      // An earlier run may have been forced while a node could not be reached.
      return source_.is_local() ? work_.review(members_, preview, found) : base::Result<void>();
    }
    if (mirror_) mirrors::review_mirror(*mirror_, preview, found);
    if (options_.balancer && options_.balancer->sync_interface.empty()) {
      preview.warnings.emplace_back(
          "Open connections will break in a failover, because the directors have no common "
          "interface name. To choose one, set the parameter sync_interface.");
    }
    if (options_.stateless) {
      preview.warnings.push_back(base::cat(name_,
                                           " is stateless: it can run twice during a split of the "
                                           "network. When the split ends, one copy stays."));
    }
    if (preview.prediction.after.cluster.lacks_fence_device && !options_.stateless) {
      found.objections.emplace_back(
          "the service would not start without a fence device; see systole fence --help");
      found.advice = base::cat(
          facts::kFencingChoices,
          ".\nFor a service without shared data, add --stateless; it then needs no device.");
    } else if (auto done = change::object_to_outages(preview, source_, found); !done) {
      return done;
    }
    if (source_.is_local()) return work_.review(members_, preview, found);
    preview.warnings.emplace_back("The nodes are not checked. Disable the units on each of them.");
    return {};
  }

  base::Result<void> prepare(const change::Preview& preview) {
    base::Result<void> done = work_.take_over_units();
    if (done && mirror_) {
      const auto cluster = work_.cluster();
      done = cluster ? mirrors::build_mirror(*mirror_, services::drbd_id(name_),
                                             (*cluster)->connector(), runner_)
                     : cluster.error();
    }
    if (done && !preview.changes.empty()) runner_.change("Changing the configuration.");
    return done;
  }

  cli::Call& call_;
  const facts::Source& source_;
  std::string name_;
  services::ServiceOptions options_;
  machines::Runner runner_;
  services::NodeWork work_;
  std::vector<services::Member> members_;
  std::optional<mirrors::MirrorSetup> mirror_;
};

}  // namespace

base::Result<int> add_service(cli::Call& call, change::Application& application,
                              const std::string& name) {
  Addition addition(call, application.source(), name);
  const auto surveyed = addition.survey();
  const auto done = surveyed ? application.run(addition.change()) : surveyed.error();
  if (!done) return addition.explain(done.error());
  if (application.verdict() != change::Verdict::kRefused) {
    for (const std::string& line : addition.last_words()) application.say(line);
  }
  return application.finish();
}

}  // namespace systole::crmd::service_command
