// The changes that an administrator makes.
#include "tests/simulation/administrator.h"

#include "lib/base/score.h"
#include "lib/cib/request.h"

namespace systole::simulation {
namespace {

using base::cat;

std::string_view element_of(const Blueprint::Resource& resource) {
  if (resource.is_clone()) return "clone";
  return resource.kind == Blueprint::Kind::kGroup ? "group" : "primitive";
}

std::string with_id(std::string_view element, std::string_view id, std::string_view content) {
  return cat("<", element, " id=\"", id, "\">", content, "</", element, ">");
}

std::string in_section(std::string_view section, std::string_view content) {
  return cat("<", section, ">", content, "</", section, ">");
}

std::string deletion(std::string_view element, std::string_view id) {
  return cat("<", element, " id=\"", id, "\" __delete__=\"1\"/>");
}

std::string set_standby(NodeNumber node, std::string_view value) {
  const std::string set = cat("nodes-", node.value());
  return with_id("node", cat(node.value()),
                 with_id("instance_attributes", set, nvpair(set, "standby", value)));
}

std::string set_role(const Blueprint::Resource& resource, std::string_view role) {
  const std::string set = resource.id + "-meta";
  return with_id(element_of(resource), resource.id,
                 with_id("meta_attributes", set, nvpair(set, "target-role", role)));
}

std::string set_parameter(const Blueprint::Resource& resource, const std::string& primitive,
                          std::string_view name, std::string_view value) {
  const std::string set = primitive + "-values";
  std::string out = with_id("primitive", primitive,
                            with_id("instance_attributes", set, nvpair(set, name, value)));
  if (resource.primitives.size() > 1) {
    out = with_id("group", resource.is_clone() ? resource.id + "-group" : resource.id, out);
  }
  return resource.is_clone() ? with_id("clone", resource.id, out) : out;
}

std::string location(const std::string& id, const Blueprint::Resource& resource,
                     const std::string& host, std::string_view score) {
  return cat("<rsc_location id=\"", id, "\" rsc=\"", resource.id, "\" node=\"", host, "\" score=\"",
             score, "\"/>");
}

}  // namespace

void Administrator::configure() {
  submit(at_.any_machine(), at_.blueprint.configuration, "the first configuration");
}

/// Returns the change and its description.
std::pair<std::string, std::string> Administrator::draw_edit() {
  const Blueprint::Resource& resource = world_.one_of(at_.blueprint.resources);
  const std::string& host = world_.one_of(at_.hosts)->name();
  const std::int64_t choice = world_.random().between(0, 10);
  if (choice <= 1) {
    const std::string_view role = world_.chance(45) ? "Stopped" : "Started";
    return {in_section("resources", set_role(resource, role)), cat(resource.id, " ", role)};
  }
  if (choice <= 3) {
    const Machine& node = at_.any_machine();
    const std::string_view value = world_.chance(60) ? "on" : "off";
    return {in_section("nodes", set_standby(node.number(), value)),
            cat(node.name(), " standby ", value)};
  }
  if (choice <= 5) {
    const bool bans = resource.is_clone() || world_.chance(40);
    const std::string id = cat(resource.id, bans ? "-ban" : "-preference");
    return {in_section("constraints", location(id, resource, host, bans ? "-INFINITY" : "1000")),
            cat(id, " ", host)};
  }
  if (choice <= 7) {
    const std::string& primitive = world_.one_of(resource.primitives);
    const std::string_view name = world_.chance(70) ? "p" : "reloadable";
    return {in_section("resources", set_parameter(resource, primitive, name, cat(changes_))),
            cat("parameter ", name, " of ", primitive)};
  }
  if (choice > 8 || at_.blueprint.constraints.empty()) return {"", "a property"};
  const Blueprint::Constraint& constraint = world_.one_of(at_.blueprint.constraints);
  if (!constraint.initial) {
    return {in_section("constraints", at_.blueprint.to_xml(constraint)),
            cat("add ", constraint.id)};
  }
  at_.audit.release(constraint.id);
  const std::string_view element = constraint.is_order() ? "rsc_order" : "rsc_colocation";
  return {in_section("constraints", deletion(element, constraint.id)),
          cat("delete ", constraint.id)};
}

void Administrator::edit() {
  Machine& machine = at_.any_machine();
  if (!machine.has_controller()) return;
  world_.count(Fault::kEdit);
  const auto [content, description] = draw_edit();
  submit(machine, content, description);
}

/// Each change also adds one property, so that the checks can tell which changes a CIB has.
void Administrator::submit(Machine& machine, const std::string& content,
                           const std::string& description) {
  const std::string name = cat("change", ++changes_);
  asked_[changes_] = cat("load-", name);
  crmd::CibRequest request;
  request.operation = "cib_modify";
  request.section = "configuration";
  request.options = (cib::CallOption::kCanCreate | cib::CallOption::kMixedUpdate).bits();
  const std::string mark = with_id("cluster_property_set", "load", nvpair("load", name, "1"));
  request.input = in_section("configuration", content + in_section("crm_config", mark));
  request.client = "simulation";
  world_.trace(machine.name(), " is asked for ", name, ": ", description);
  world_.note_activity();
  machine.daemon().post(crmd::event::CibCall{crmd::CallToken(changes_), std::move(request)});
}

void Administrator::refresh(const std::string& primitive, const std::string& host) {
  Machine& machine = at_.any_machine();
  if (!machine.has_controller()) return;
  world_.count(Fault::kRefresh);
  world_.trace(machine.name(), " is asked to refresh ", primitive, " on ", host);
  crmd::ResourceRequest request;
  request.node = host;
  request.resource = primitive;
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
    std::map<std::string_view, int> failures;
    for (const xml::Element attribute : attributes.first_child().children("nvpair")) {
      const std::string_view name = attribute.attribute_or("name", "");
      if (!name.starts_with("fail-count-")) continue;
      int& sum = failures[name.substr(0, name.find('#'))];
      sum += base::parse_integer<int>(attribute.attribute_or("value", "")).value_or(threshold);
      if (sum >= threshold) return true;
    }
  }
  return false;
}

bool Administrator::lift_restrictions() {
  Machine& machine = *at_.machines.front();
  const xml::Element cib = machine.controller().document().root();
  const xml::Element configuration = cib.first_child("configuration");
  std::string nodes;
  for (const cluster::ConfiguredNode& node : at_.site.nodes) {
    const xml::Element pair =
        xml::find(configuration, "nvpair", cat("nodes-", node.number.value(), "-standby"));
    if (pair && pair.attribute("value") == "on") nodes += set_standby(node.number, "off");
  }
  std::string bans;
  for (const xml::Element ban : configuration.first_child("constraints").children("rsc_location")) {
    if (ban.id().ends_with("-ban")) bans += deletion("rsc_location", ban.id());
  }
  const bool restricted = !nodes.empty() || !bans.empty();
  if (restricted) {
    submit(machine, in_section("nodes", nodes) + in_section("constraints", bans),
           "no restrictions");
  }
  if (!has_banning_failure(cib)) return restricted;
  world_.trace("the failures are cleaned up");
  world_.note_activity();
  crmd::AttributeRequest request;
  request.task = crmd::AttributeRequest::Task::kClearFailure;
  machine.daemon().post(crmd::event::AttributeCall{request});
  return true;
}

}  // namespace systole::simulation
