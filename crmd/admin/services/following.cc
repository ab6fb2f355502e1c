#include "crmd/admin/services/following.h"

#include "crmd/admin/services/comparison.h"
#include "crmd/admin/services/first_copy.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"
#include "lib/model/followed.h"
#include "lib/model/readiness.h"

namespace systole::crmd::services {
namespace {

std::optional<std::string_view> follow_setting(xml::Element configuration) {
  return change::value_of(configuration.first_child("crm_config"), change::kProperties,
                          model::kFollowProperty);
}

bool changes_follow(xml::Element configuration) {
  return base::parse_bool(follow_setting(configuration).value_or("")).value_or(false);
}

void refresh_all(Nodes& nodes) {
  nodes.ask([](machines::Machine& each) {
    refresh_observers({&each});
    return base::Result<void>();
  });
}

}  // namespace

void Following::add(xml::Element configuration, const Difference& difference, EditReview& review) {
  changes_jobs_ = changes_jobs_ || difference.before.jobs != difference.after.jobs;
  if (model_ || difference.is_removal() || difference.before.form != Service::Form::kAbsent ||
      !review.nodes().is_local())
    return;
  model_ = review.work().first_nodes[difference.after.name];
  is_first_ = !follow_setting(configuration) && observer::read_services(configuration).empty();
  if (!is_first_) return;
  // A run that was interrupted has stopped the programs by which it had chosen the model.
  review.nodes().ask([this](machines::Machine& node) {
    if (node.read(model::kAlignmentOrder).value_or({}) == model::kReplacingOrder)
      model_ = node.name();
    return base::Result<void>();
  });
}

void Following::edit(xml::Element configuration) {
  sets_property_ = is_first_ && !follow_setting(configuration);
  if (sets_property_) change::set_property(configuration, model::kFollowProperty, "true");
}

void Following::take_back(xml::Element configuration) const {
  if (!sets_property_) return;
  change::remove_value(configuration.first_child("crm_config"), change::kProperties,
                       model::kFollowProperty);
}

void Following::add_steps(change::Plan& plan, EditReview& review) const {
  // The status would go on reporting a job that has got a service.
  if (changes_jobs_) {
    plan.steps[Phase::kAfterCommit].push_back(machines::passive_step([&review] {
      refresh_all(review.nodes());
      return base::Result<void>();
    }));
  }
  if (!model_ || !changes_follow(plan.configuration.root())) return;
  const auto cluster = review.nodes().cluster();
  const auto model = !cluster          ? cluster.error()
                     : model_->empty() ? (*cluster)->own_session()
                                       : (*cluster)->session(*model_);
  if (!model || (*cluster)->settings().nodes.size() < 2) return;
  machines::Machine& node = **model;
  if (is_first_) {
    plan.warnings.push_back(base::cat(
        "The other nodes get the accounts of people from ", node.name(),
        ", and its files in /etc, /usr/local, /opt, /srv and /var/www, unless a person has edited "
        "them there. From then on, changes follow between the nodes. To prevent both, first run: "
        "systole set cluster ",
        model::kFollowProperty, "=false"));
  }
  const std::string order(is_first_ ? model::kReplacingOrder : "fill");
  // The order must outlast a command that dies during its commit. It is renewed afterwards, because
  // the copying of data can take longer than it lasts.
  const machines::FileInfo file{.path = model::kAlignmentOrder, .mode = 0600};
  plan.steps[Phase::kPreparation].push_back(machines::write_step("", node, file, order));
  const auto align = [&node, &review, file, order] {
    base::Result<void> done = node.write(file, order);
    refresh_all(review.nodes());
    return done;
  };
  plan.steps[Phase::kAfterCommit].push_back({.run = align});
  if (is_first_ && !review.call().has(change::kNoWait))
    plan.steps[Phase::kAfterCommit].push_back(await_first_copy(node, review.nodes()));
}

}  // namespace systole::crmd::services
