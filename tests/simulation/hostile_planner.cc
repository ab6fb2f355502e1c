#include "tests/simulation/hostile_planner.h"

#include <algorithm>
#include <utility>

#include "lib/cib/request.h"
#include "lib/model/snapshot.h"
#include "tests/simulation/cib_facts.h"

namespace systole::simulation {

void HostilePlanner::begin() {
  active_ = true;
  dropping_ = random_.one_of<int>({5, 20, 50});
  adding_ = random_.one_of<int>({20, 50, 80});
  erasing_ = random_.one_of<int>({10, 50});
  strike();
}

void HostilePlanner::end() {
  if (std::exchange(active_, false)) request_plans();
}

void HostilePlanner::strike() {
  if (!active_) return;
  if (random_.chance(erasing_)) erase_record();
  request_plans();
  at_.world.after(random_.between(100ms, 6s), [this] { strike(); });
}

void HostilePlanner::request_plans() {
  for (const auto& machine : at_.machines) {
    if (!machine->has_controller()) continue;
    machine->daemon().post(crmd::event::TimerFired{{crmd::TimerId::Kind::kReplan, 0}});
  }
}

void HostilePlanner::erase_record() {
  Machine& machine = *random_.one_of(at_.machines);
  if (!machine.has_controller()) return;
  const std::string& primitive = random_.one_of(random_.one_of(at_.blueprint.resources).primitives);
  const std::string id = configured_id(machine.controller().document().root(), primitive);
  for (Host* host : at_.hosts) {
    if (!random_.chance(host->services().at(primitive).active ? 80 : 20)) continue;
    at_.world.trace("hostile: the record of ", id, " on ", host->name(), " is erased");
    crmd::CibRequest request;
    request.operation = "cib_delete";
    request.section = base::cat("/cib/status/node_state[@uname='", host->name(),
                                "']/lrm/lrm_resources/lrm_resource[@id='", id, "']");
    request.options = (cib::CallOption::kXpath | cib::CallOption::kQuorumOverride).bits();
    machine.daemon().post(crmd::event::CibCall{crmd::CallToken(), std::move(request)});
  }
}

void HostilePlanner::drop_actions(model::TransitionGraph& graph) {
  for (model::Synapse& synapse : graph.synapses) {
    model::GraphAction& action = synapse.action;
    const bool of_service = action.resource && action.resource->provider == "sim";
    if ((of_service || action.kind == model::GraphActionKind::kPseudo) &&
        random_.chance(dropping_)) {
      synapse.inputs.clear();
    }
    const bool probes =
        action.operation == "monitor" && attribute_of(action, "CRM_meta_interval", "0") == "0";
    const bool protects = of_service
                              ? probes || action.operation == "stop" || action.operation == "demote"
                              : action.kind == model::GraphActionKind::kFence;
    if (!protects || !random_.chance(dropping_)) continue;
    at_.world.trace("hostile: ", action.key, " on ", action.node, " is dropped");
    action.kind = model::GraphActionKind::kPseudo;
    action.operation = "dropped";
    action.resource.reset();
  }
}

void HostilePlanner::add_action(const Machine& coordinator, const std::string& id, model::Text task,
                                Host& host, std::vector<model::NameValue> attributes,
                                model::TransitionGraph& graph) {
  const xml::Element cib = coordinator.controller().document().root();
  at_.world.trace("hostile: ", task, " of ", id, " on ", host.name(), " is added");
  model::Synapse synapse;
  model::GraphAction& action = synapse.action;
  for (const model::Synapse& other : graph.synapses)
    action.id = std::max(action.id, other.action.id + 1);
  action.kind = model::GraphActionKind::kResource;
  action.operation = task;
  action.key = texts_->keep(base::cat(id, "_", task, "_0"));
  action.node = texts_->keep(host.name());
  action.node_uuid = texts_->keep(host.services().node_id());
  action.tells_node = true;
  for (const auto& holder : at_.machines) {
    const xml::Element last = last_operation(cib, holder->services().node_id(), host.name());
    if (last && last.attribute("rc-code") == "0" && last.attribute("operation") != "stop") {
      action.router_node = texts_->keep(holder->name());
    }
  }
  action.resource = std::make_shared<model::GraphResource>(
      model::GraphResource{texts_->keep(id), {}, "ocf", "sim", "Service"});
  attributes.push_back(
      {"CRM_meta_timeout", texts_->keep(base::cat(kOperationTimeout.count(), "000"))});
  attributes.push_back({"crm_feature_set", model::kFeatureSet});
  const xml::Element primitive = xml::find(cib, "primitive", id);
  for (const xml::Element set : primitive.children("instance_attributes")) {
    for (const xml::Element pair : set.children("nvpair")) {
      attributes.push_back({texts_->keep(pair.attribute_or("name", "")),
                            texts_->keep(pair.attribute_or("value", ""))});
    }
  }
  std::ranges::sort(attributes, {}, &model::NameValue::name);
  action.attributes = model::make_attributes(std::move(attributes));
  if (task == "migrate_from" && random_.chance(80)) synapse.inputs.push_back(action.id - 1);
  graph.synapses.push_back(std::move(synapse));
}

void HostilePlanner::add_operations(const Machine& coordinator, model::TransitionGraph& graph) {
  const Blueprint::Resource& resource = random_.one_of(at_.blueprint.resources);
  const std::string& primitive = random_.one_of(resource.primitives);
  const std::string id = configured_id(coordinator.controller().document().root(), primitive);
  Host& host = *random_.one_of(at_.hosts);
  // A virtual machine cannot run inside itself.
  if (id.empty() || (resource.runs_guest && host.name() == kGuest)) return;
  const auto source = std::ranges::find_if(at_.hosts, [&](Host* other) {
    return other != &host && other->services().at(primitive).healthy;
  });
  if (resource.migrates && source != at_.hosts.end() && random_.chance(50)) {
    const std::vector<model::NameValue> ends = {
        {"CRM_meta_migrate_source", texts_->keep((*source)->name())},
        {"CRM_meta_migrate_target", texts_->keep(host.name())}};
    add_action(coordinator, id, "migrate_to", **source, ends, graph);
    add_action(coordinator, id, random_.chance(70) ? "migrate_from" : "monitor", host, ends, graph);
  } else if (resource.kind == Blueprint::Kind::kPromotable && random_.chance(70)) {
    add_action(coordinator, id, "promote", host, {}, graph);
  } else if (random_.chance(80)) {
    add_action(coordinator, id, "start", host, {}, graph);
  } else {
    // The probe overtakes the start, and finds nothing.
    add_action(coordinator, id, "start", host, {{"CRM_meta_start_delay", "3000"}}, graph);
    add_action(coordinator, id, "monitor", host, {{"CRM_meta_op_target_rc", "7"}}, graph);
    add_action(coordinator, id, "start", *random_.one_of(at_.machines), {}, graph);
    graph.synapses.back().inputs.push_back(graph.synapses.back().action.id - 1);
  }
}

void HostilePlanner::corrupt(const Machine& coordinator, model::TransitionGraph& graph) {
  if (!active_) return;
  graph.texts.push_back(texts_);
  drop_actions(graph);
  if (random_.chance(adding_)) add_operations(coordinator, graph);
}

}  // namespace systole::simulation
