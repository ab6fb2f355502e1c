#include "crmd/observer/jobs/assignments.h"

#include <algorithm>

#include "crmd/observer/jobs/core/job_files.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/services.h"
#include "lib/client/cib_client.h"
#include "lib/model/readiness.h"
#include "lib/process/boot_clock.h"
#include "lib/xml/xpath.h"

namespace systole::observer {
namespace {

/// A resource that is starting or stopping does not count.
bool has_started(xml::Element record) {
  xml::Element last;
  int last_call = -1;
  for (const xml::Element entry : record.children("lrm_rsc_op")) {
    const int call = base::parse_integer<int>(entry.attribute_or("call-id", "")).value_or(-1);
    const bool is_pending = call < 0 || entry.attribute("op-status") == "-1";
    if (is_pending && entry.attribute("operation") != "monitor") return false;
    if (is_pending || call < last_call) continue;
    last = entry;
    last_call = call;
  }
  if (!last || last.attribute("operation") == "stop" || last.attribute("operation") == "migrate_to")
    return false;
  // 190 means "degraded".
  return last.attribute("rc-code") == "0" || last.attribute("rc-code") == "190";
}

/// A check or an optional agent may be stopped while the service works.
std::vector<std::string> needed_members(const Service& service) {
  std::vector<std::string> ids;
  const auto first_program = std::ranges::find_if(service.members, &Member::is_program);
  for (auto each = service.members.begin(); each != service.members.end(); ++each) {
    if (each == service.members.begin() || each == first_program ||
        (each->kind != Member::Kind::kOther && each->kind != Member::Kind::kCheck &&
         each->kind != Member::Kind::kAgent))
      ids.push_back(each->id);
  }
  return ids;
}

}  // namespace

void Assignments::read_configuration(xml::Element configuration) {
  jobs_.clear();
  services_.clear();
  units_.clear();
  accepted_ = read_cluster_facts(configuration).accepted;
  for (const Service& service : read_services(configuration)) {
    const std::vector<std::string> units = service.names_of(Member::Kind::kUnit);
    units_.insert_range(units);
    if (service.is_cloned) continue;
    services_[service.name].members = needed_members(service);
    for (const std::string& unit : units) {
      if (form_of_job(unit) == JobForm::kTimer) jobs_.emplace(unit, service.name);
    }
  }
  for (const cib::ServiceElements& each : cib::find_services(configuration)) {
    const auto service = services_.find(std::string(each.main.id()));
    if (service == services_.end()) continue;
    cib::Values meta;
    for (const xml::Element set : cib::ranked_sets(configuration, each.main, "meta_attributes")) {
      if (!set.first_child("rule")) cib::collect_values(configuration, set, meta);
    }
    service->second.is_stopped = base::equal_ignoring_case(meta["target-role"], "stopped");
    for (const std::string_view job : base::split(meta[kJobsAttribute], " ")) {
      if (form_of_job(job)) jobs_.emplace(job, service->first);
    }
  }
}

void Assignments::read_state(xml::Element node_state, bool has_quorum) {
  node_name_ = node_state.attribute_or("uname", "");
  has_quorum_ = has_quorum;
  started_.clear();
  // Until the node has joined, the records are those of its former life.
  if (node_state.attribute("join") != "member") return;
  for (const xml::Element record : xml::xpath(node_state, ".//lrm_resource").value_or({})) {
    if (has_started(record)) started_.emplace(record.id());
  }
}

base::Result<void> Assignments::update(std::uint32_t own_node) {
  if (process::time_since_boot() < valid_until_) return {};
  const auto cib = client::open_cib({.client_name = "systole-observer"});
  const auto head = cib ? (*cib)->call({.options = cib::CallOption::kNoChildren}) : cib.error();
  if (!head) return head.error();
  if (!head->data) return {base::Errc::kIo, "the CIB is not available"};
  const xml::Element root = head->data->root();
  std::string version;
  for (const std::string_view name : {"admin_epoch", "epoch", "cib-last-written"})
    version += base::cat(root.attribute_or(name, ""), " ");
  if (version != version_) {
    const auto configuration = (*cib)->query("configuration");
    if (!configuration) return configuration.error();
    read_configuration(configuration->root());
    version_ = version;
  }
  const auto state = (*cib)->query_xpath(base::cat("/cib/status/node_state[@id='", own_node, "']"));
  if (!state) return state.error();
  read_state(state->root(), base::parse_bool(root.attribute_or("have-quorum", "")).value_or(false));
  valid_until_ = process::time_since_boot() + std::chrono::seconds(1);
  return {};
}

ServicePlace Assignments::place_of(const std::string& job) const {
  const auto found = jobs_.find(job);
  if (found == jobs_.end()) {
    return model::is_accepted(accepted_, model::readiness_rule::kJobUnassigned, job)
               ? ServicePlace::kOwnJob
               : ServicePlace::kNoService;
  }
  const Need& need = services_.at(found->second);
  if (need.is_stopped) return ServicePlace::kStopped;
  if (!std::ranges::all_of(need.members, [&](const auto& id) { return started_.contains(id); }))
    return ServicePlace::kElsewhere;
  return has_quorum_ ? ServicePlace::kHere : ServicePlace::kHereWithoutQuorum;
}

}  // namespace systole::observer
