// The changes that an administrator makes.
#include "tests/simulation/administrator.h"

#include "lib/base/score.h"
#include "lib/cib/request.h"
#include "tests/simulation/blueprint_xml.h"
#include "tests/simulation/cib_facts.h"

namespace systole::simulation {
namespace {

using base::cat;

/// The entry may be gone when a change arrives in a cluster whose node list changes. The merge then
/// creates it, so it needs its name.
std::string node_attribute(const Machine& node, std::string_view name, std::string_view value) {
  const std::string id = cat(node.number().value());
  const bool named = node.site().blueprint.has(Dimension::kNodeChanges);
  return in_section("nodes",
                    cat("<node id=\"", id, named ? cat("\" uname=\"", node.name()) : "", "\">",
                        setting("instance_attributes", cat("nodes-", id), name, value), "</node>"));
}

/// An entry that a client writes for a node which has not joined yet calls for startup fencing.
bool is_listed(const Machine& asked, const Machine& node) {
  return !node.site().blueprint.has(Dimension::kNodeChanges) ||
         has_node(asked.controller().document().root(), node.number());
}

std::string set_parameter(const Blueprint::Resource& resource, const std::string& primitive,
                          std::string_view name, std::string_view value) {
  const std::string set = primitive + "-values";
  std::string out = with_id("primitive", primitive,
                            with_id("instance_attributes", set, nvpair(set, name, value)));
  if (resource.has_group()) {
    out = with_id("group", resource.is_clone() ? resource.id + "-group" : resource.id, out);
  }
  return resource.is_clone() ? with_id("clone", resource.id, out) : out;
}

}  // namespace

std::string Administrator::set_meta(const Blueprint::Resource& resource, std::string_view name,
                                    std::string_view value) {
  return with_id(resource.element(), resource.id,
                 setting("meta_attributes", resource.id + "-meta", name, value));
}

void Administrator::set_node_attribute(Machine& machine, const Machine& node, std::string_view name,
                                       std::string_view value) {
  if (!machine.has_controller() || !is_listed(machine, node)) return;
  submit(machine, node_attribute(node, name, value), cat(node.name(), " ", name, " ", value));
}

std::string Administrator::turn_off(xml::Element cib, std::string_view name) {
  std::string out;
  for (const xml::Element node : cib.first_child("configuration").first_child("nodes").children()) {
    for (const xml::Element set : node.children("instance_attributes")) {
      const xml::Element pair = set.first_child("nvpair", cat(set.id(), "-", name));
      if (!pair || pair.attribute("value") != "on") continue;
      out += with_id("node", node.id(), setting("instance_attributes", set.id(), name, "off"));
    }
  }
  return out;
}

void Administrator::configure() {
  submit(at_.any_machine(), at_.blueprint.configuration, "the first configuration");
}

/// Returns the change and its description.
std::pair<std::string, std::string> Administrator::draw_edit(const Machine& machine) {
  const Blueprint::Resource& resource = world_.one_of(at_.blueprint.resources);
  const std::string& host = world_.one_of(at_.hosts)->name();
  const std::int64_t choice = world_.random().between(0, 10);
  // There is no schema that would refuse the edit of a resource that another edit has removed,
  // or that a new node does not have yet. It would create a primitive without an agent.
  const bool is_known =
      !configured_id(machine.controller().document().root(), resource.primitives.front()).empty();
  const bool is_safe = resource.keeps_its_id() && is_known;
  if (choice <= 1 && is_safe) {
    const std::string_view role = world_.chance(45) ? "Stopped" : "Started";
    return {in_section("resources", set_meta(resource, "target-role", role)),
            cat(resource.id, " ", role)};
  }
  if (choice <= 3) {
    const Machine& node = at_.any_machine();
    const std::string_view value = world_.chance(60) ? "on" : "off";
    if (!is_listed(machine, node)) return {"", "a property"};
    return {node_attribute(node, "standby", value), cat(node.name(), " standby ", value)};
  }
  if (choice <= 5 && is_safe) {
    const bool bans = resource.is_clone() || world_.chance(40);
    const std::string id = cat(resource.id, bans ? "-ban" : "-preference");
    return {
        in_section("constraints", location_xml(id, resource, host, bans ? "-INFINITY" : "1000")),
        cat(id, " ", host)};
  }
  if (choice <= 7 && is_known && resource.change == Blueprint::Change::kNone) {
    const std::string& primitive = world_.one_of(resource.primitives);
    const std::string_view name = world_.chance(70) ? "p" : "reloadable";
    return {in_section("resources", set_parameter(resource, primitive, name, cat(changes_))),
            cat("parameter ", name, " of ", primitive)};
  }
  if (choice > 8 || at_.blueprint.constraints.empty()) return {"", "a property"};
  const Blueprint::Constraint& constraint = world_.one_of(at_.blueprint.constraints);
  if (!at_.blueprint.is_editable(constraint)) return {"", "a property"};
  if (!constraint.initial) {
    return {in_section("constraints", constraint_xml(at_.blueprint, constraint)),
            cat("add ", constraint.id)};
  }
  at_.audit.release(constraint.id);
  return {in_section("constraints", deletion(constraint.element(), constraint.id)),
          cat("delete ", constraint.id)};
}

void Administrator::edit() {
  Machine& machine = at_.any_machine();
  if (!machine.has_controller()) return;
  world_.count(Fault::kEdit);
  const auto [content, description] = draw_edit(machine);
  submit(machine, content, description);
}

void Administrator::call(Machine& machine, Call call, std::uint64_t token) {
  crmd::CibRequest request;
  request.operation = std::move(call.operation);
  request.section = std::move(call.section);
  request.options = call.options;
  request.input = std::move(call.input);
  request.client = "simulation";
  world_.note_activity();
  machine.daemon().post(crmd::event::CibCall{crmd::CallToken(token), std::move(request)});
}

std::string Administrator::next_mark(const Machine& machine, const std::string& description) {
  const std::string name = cat("change", ++changes_);
  asked_[changes_] = cat("load-", name);
  world_.trace(machine.name(), " is asked for ", name, ": ", description);
  return nvpair("load", name, "1");
}

void Administrator::submit(Machine& machine, const std::string& content,
                           const std::string& description) {
  const std::string mark = with_id("cluster_property_set", "load", next_mark(machine, description));
  call(machine,
       {.operation = "cib_modify",
        .section = "configuration",
        .options = (cib::CallOption::kCanCreate | cib::CallOption::kMixedUpdate).bits(),
        .input = in_section("configuration", content + in_section("crm_config", mark))},
       changes_);
}

void Administrator::refresh(const std::string& primitive, const std::string& host) {
  Machine& machine = at_.any_machine();
  if (!machine.has_controller()) return;
  const std::string id = configured_id(machine.controller().document().root(), primitive);
  if (id.empty() && at_.blueprint.has(Dimension::kResourceChanges)) return;
  world_.count(Fault::kRefresh);
  at_.audit.note_refreshed(primitive);
  world_.trace(machine.name(), " is asked to refresh ", primitive, " on ", host);
  crmd::ResourceRequest request;
  request.node = host;
  request.resource = id.empty() ? primitive : id;
  machine.daemon().post(crmd::event::ResourceCall{crmd::CallToken(), std::move(request)});
}

bool Administrator::has_banning_failure(xml::Element cib) const {
  const xml::Element pair = xml::find(cib, "nvpair", "resource-defaults-migration-threshold");
  const int threshold = base::parse_integer<int>(pair ? pair.attribute_or("value", "") : "")
                            .value_or(base::Score::kInfinity);
  for (const xml::Element state : cib.first_child("status").children("node_state")) {
    const xml::Element attributes = state.first_child("transient_attributes");
    if (!attributes || !attributes.first_child()) continue;
    // A clone's or a primitive's failures of all operations add up.
    std::map<std::string, int> failures;
    for (const xml::Element attribute : attributes.first_child().children("nvpair")) {
      const std::string_view name = attribute.attribute_or("name", "");
      if (!name.starts_with("fail-count-")) continue;
      std::string counter(name.substr(0, name.find('#')));
      // As in Pacemaker, the failures of a guest's connection count for its machine.
      if (counter == base::cat("fail-count-", kGuest)) {
        counter = "fail-count-" + at_.blueprint.resources.back().id;
      }
      int& sum = failures[counter];
      sum += base::parse_integer<int>(attribute.attribute_or("value", "")).value_or(threshold);
      if (sum >= threshold) return true;
    }
  }
  return false;
}

bool Administrator::clean_up_blocked() {
  Machine& machine = *at_.machines.front();
  bool found = false;
  for (Host* host : at_.hosts) {
    const xml::Element cib = machine.controller().document().root();
    for (const std::string& id : spared_stops(cib, host->services().node_id())) {
      if (!has_result(cib, host->services().node_id(), id)) continue;
      found = true;
      world_.trace("the blocked ", id, " is cleaned up on ", host->name());
      world_.note_activity();
      crmd::ResourceRequest request;
      request.node = host->name();
      request.resource = id;
      machine.daemon().post(crmd::event::ResourceCall{crmd::CallToken(), std::move(request)});
    }
  }
  return found;
}

bool Administrator::lift_restrictions() {
  Machine& machine = *at_.machines.front();
  const xml::Element cib = machine.controller().document().root();
  const xml::Element configuration = cib.first_child("configuration");
  const std::string nodes = turn_off(cib, "standby");
  std::string bans;
  for (const xml::Element ban : configuration.first_child("constraints").children("rsc_location")) {
    if (ban.id().ends_with("-ban")) bans += deletion("rsc_location", ban.id());
  }
  const bool restricted = lift_dimensions(machine) || !nodes.empty() || !bans.empty();
  if (!nodes.empty() || !bans.empty()) {
    submit(machine, in_section("nodes", nodes) + in_section("constraints", bans),
           "no restrictions");
  }
  if (at_.blueprint.retries || !has_banning_failure(cib)) return restricted;
  world_.trace("the failures are cleaned up");
  world_.note_activity();
  crmd::AttributeRequest request;
  request.task = crmd::AttributeRequest::Task::kClearFailure;
  machine.daemon().post(crmd::event::AttributeCall{request});
  return true;
}

}  // namespace systole::simulation
