// The changes that an administrator makes in the dimensions of a run.
#include <algorithm>

#include "lib/cib/request.h"
#include "tests/simulation/administrator.h"
#include "tests/simulation/blueprint_xml.h"
#include "tests/simulation/cib_facts.h"

namespace systole::simulation {
namespace {

using base::cat;

/// Each resource fits on each node beside all others.
constexpr int kAmpleCapacity = 1000000;

/// The constraints that name the resource, as they are written or as they are deleted.
std::string constraints_of(const Blueprint& blueprint, std::size_t index, bool deleted) {
  std::string out;
  for (const Blueprint::Constraint& constraint : blueprint.constraints) {
    if (!constraint.involves(index)) continue;
    out += deleted ? deletion(constraint.element(), constraint.id)
                   : constraint_xml(blueprint, constraint);
  }
  const Blueprint::Resource& resource = blueprint.resources[index];
  if (!deleted) return out + own_constraints_xml(blueprint, resource);
  for (const std::string& host : blueprint.remote_names()) {
    out += deletion("rsc_location", cat(resource.id, "-not-", host));
  }
  return out;
}

}  // namespace

void Administrator::change(Dimension dimension) {
  Machine& machine = *world_.extra().one_of(at_.machines);
  if (!machine.has_controller()) return;
  if (dimension == Dimension::kResourceChanges) {
    change_resource(machine);
  } else if (dimension == Dimension::kNodeChanges) {
    restore_foreign_ids(machine);
  } else if (dimension == Dimension::kTickets) {
    set_ticket(machine, !is_granted(machine.controller().document().root()));
  } else if (dimension == Dimension::kMaintenance) {
    change_maintenance(machine);
  } else if (dimension == Dimension::kUnfencing) {
    if (!is_configured(machine.controller().document().root(), kSharedDevice)) return;
    world_.count(Fault::kDeviceChanged);
    const std::string set =
        setting("instance_attributes", cat(kSharedDevice, "-parameters"), "devices", cat(changes_));
    submit(machine, in_section("resources", with_id("primitive", kSharedDevice, set)),
           cat("devices=", changes_));
  } else {
    // A node that returns from standby makes the resources compete for it.
    const Machine& node = *world_.extra().one_of(at_.machines);
    set_node_attribute(machine, node, "standby", "off");
  }
}

void Administrator::change_resource(Machine& machine) {
  std::vector<std::size_t> choices;
  for (std::size_t i = 0; i < at_.blueprint.resources.size(); ++i) {
    if (at_.blueprint.resources[i].change != Blueprint::Change::kNone) choices.push_back(i);
  }
  const std::size_t index = world_.extra().one_of(choices);
  const Blueprint::Change change = at_.blueprint.resources[index].change;
  if (change == Blueprint::Change::kRenamed) return rename(machine, index);
  for (const Blueprint::Constraint& constraint : at_.blueprint.constraints) {
    if (constraint.involves(index)) at_.audit.release(constraint.id);
  }
  if (change == Blueprint::Change::kRegrouped) return regroup(machine, index);
  const Blueprint::Resource& resource = at_.blueprint.resources[index];
  const bool deletes =
      is_configured(machine.controller().document().root(), resource.primitives.front());
  world_.count(deletes ? Fault::kResourceDeleted : Fault::kResourceAdded);
  const std::string content =
      deletes ? deletion(resource.element(), resource.id) : resource_xml(resource);
  submit(machine,
         in_section("resources", content) +
             in_section("constraints", constraints_of(at_.blueprint, index, deletes)),
         cat(deletes ? "delete " : "add ", resource.id));
}

void Administrator::rename(Machine& machine, std::size_t index) {
  const Blueprint::Resource& resource = at_.blueprint.resources[index];
  const xml::Element cib = machine.controller().document().root();
  if (!is_configured(cib, resource.renamed)) return;
  world_.count(Fault::kResourceRenamed);
  at_.audit.note_renamed(resource.renamed);
  std::string constraints;
  for (const Blueprint::Constraint& constraint : at_.blueprint.constraints) {
    if (constraint.involves(index) && constraint.initial && !resource.keeps_its_id()) {
      constraints += constraint_xml(at_.blueprint, constraint, Naming::kRenamed);
    }
  }
  // A merge appends, so a group is written anew to keep the order of its members.
  submit(machine,
         in_section("resources", deletion(resource.element(), resource.id) +
                                     resource_xml(resource, Naming::kRenamed)) +
             in_section("constraints", constraints),
         cat("rename ", resource.renamed));
}

void Administrator::regroup(Machine& machine, std::size_t index) {
  const Blueprint& blueprint = at_.blueprint;
  const Blueprint::Constraint& membership = *std::ranges::find_if(
      blueprint.constraints, [&](const auto& constraint) { return constraint.dependent == index; });
  const Blueprint::Resource& member = blueprint.resources[index];
  const std::string& group = blueprint.resources[membership.primary].id;
  const bool leaves = is_in_effect(machine.controller().document().root(), blueprint, membership);
  const std::string gone = deletion("primitive", member.id);
  const std::string written = resource_xml(member);
  world_.count(Fault::kResourceRegrouped);
  submit(machine,
         in_section("resources",
                    cat(with_id("group", group, leaves ? gone : written), leaves ? written : gone)),
         cat(member.id, leaves ? " leaves " : " joins ", group));
}

/// What `cibadmin --replace` does with a backup from before a rebuild of the cluster. The
/// replacement is refused if another change overtakes it.
void Administrator::restore_foreign_ids(Machine& machine) {
  constexpr int kOffset = 100;
  if (!machine.is_working() || !at_.network.is_whole()) return;
  const xml::Document backup = xml::Document::copy_of(machine.controller().document().root());
  backup.root().first_child("status").remove_children();
  const xml::Element configuration = backup.root().first_child("configuration");
  const bool all = world_.extra().chance(50);
  const std::string& chosen = world_.extra().one_of(at_.machines)->name();
  for (xml::Element node : configuration.first_child("nodes").children("node")) {
    const auto number = base::parse_integer<int>(node.id());
    if (number && (all || node.attribute("uname") == chosen)) {
      node.set_attribute("id", *number + kOffset);
    }
  }
  const xml::Element marks =
      configuration.first_child("crm_config").first_child("cluster_property_set", "load");
  if (!marks) return;
  world_.count(Fault::kForeignNodeIds);
  const base::Result<xml::Document> mark = xml::Document::parse(next_mark(machine, "foreign ids"));
  xml::Element(marks).append_copy(mark->root());
  call(machine, {.operation = "cib_replace", .input = backup.compact()}, changes_);
}

void Administrator::remove_node(Machine& machine, NodeNumber number) {
  const std::string id = cat(number.value());
  world_.trace(machine.name(), " is asked to remove node ", id);
  removed_ = number;
  crmd::event::RemoveNodeCall removal;
  removal.id = id;
  machine.daemon().post(std::move(removal));
  call(machine, {.operation = "cib_delete", .section = "nodes", .input = with_id("node", id, "")});
  call(machine,
       {.operation = "cib_delete", .section = "status", .input = with_id("node_state", id, "")});
}

void Administrator::grant_ticket() {
  if (!at_.blueprint.has(Dimension::kTickets)) return;
  set_ticket(*at_.machines.front(), true);
  at_.run_for(50ms);
  ticket_settled_ = world_.now();
}

void Administrator::set_ticket(Machine& machine, bool granted) {
  world_.trace(machine.name(), " is asked to ", granted ? "grant" : "revoke", " the ticket");
  if (!granted) world_.count(Fault::kTicketRevoked);
  wants_ticket_ = granted;
  if (!granted) ticket_settled_.reset();
  const std::string state =
      cat("<ticket_state id=\"", kTicket, "\" granted=\"", granted ? "true" : "false", "\"/>");
  call(machine, {.operation = "cib_modify",
                 .section = "status",
                 .options = cib::CallOptions(cib::CallOption::kCanCreate).bits(),
                 .input = in_section("status", in_section("tickets", state))});
}

void Administrator::change_maintenance(Machine& machine) {
  Random& random = world_.extra();
  const xml::Element cib = machine.controller().document().root();
  if (const std::string end = end_of_maintenance(cib); !end.empty() && random.chance(70)) {
    return submit(machine, end, "no maintenance");
  }
  world_.count(Fault::kMaintenance);
  const Blueprint::Resource& resource = random.one_of(at_.blueprint.resources);
  const std::int64_t scope = random.between(0, 2);
  if (scope == 0) {
    set_node_attribute(machine, *random.one_of(at_.machines), "maintenance", "on");
  } else if (scope == 1 && resource.keeps_its_id() &&
             !configured_id(cib, resource.primitives.front()).empty()) {
    submit(machine, in_section("resources", set_meta(resource, "maintenance", "on")),
           cat(resource.id, " maintenance on"));
  } else {
    submit(machine, set_maintenance_mode("on"), "maintenance-mode on");
  }
}

std::string Administrator::set_maintenance_mode(std::string_view value) {
  return in_section("crm_config",
                    setting("cluster_property_set", "modes", "maintenance-mode", value));
}

/// Empty if nothing is in maintenance.
std::string Administrator::end_of_maintenance(xml::Element cib) const {
  if (!at_.blueprint.has(Dimension::kMaintenance)) return {};
  std::string out;
  if (value_of(cib, "modes-maintenance-mode") == "on") out = set_maintenance_mode("off");
  if (const std::string nodes = turn_off(cib, "maintenance"); !nodes.empty()) {
    out += in_section("nodes", nodes);
  }
  for (const Blueprint::Resource& resource : at_.blueprint.resources) {
    if (value_of(cib, resource.id + "-meta-maintenance") != "on") continue;
    out += in_section("resources", set_meta(resource, "maintenance", "off"));
  }
  return out;
}

void Administrator::end_maintenance() {
  Machine& machine = *at_.machines.front();
  const std::string end = end_of_maintenance(machine.controller().document().root());
  if (!end.empty()) submit(machine, end, "no maintenance");
}

namespace {

/// Below level 4, the old entry of a renumbered node stays, and keeps the usual id of its set.
std::string capacity_set_id(xml::Element cib, const std::string& node, const std::string& name) {
  const std::string usual = base::cat(name, "-capacity");
  const xml::Element set = xml::find(cib, "utilization", usual);
  return !set || set.parent().id() == node ? usual : base::cat(usual, "-", node);
}

}  // namespace

bool Administrator::lift_dimensions(Machine& machine) {
  const xml::Element cib = machine.controller().document().root();
  std::string content = end_of_maintenance(cib);
  for (Host* host : at_.hosts) {
    const std::string id = host->services().node_id();
    if (at_.blueprint.has(Dimension::kUtilization) && capacity_of(cib, id) != kAmpleCapacity) {
      content += in_section("nodes", capacity_xml(id, host->name(), kAmpleCapacity,
                                                  capacity_set_id(cib, id, host->name())));
    }
  }
  if (!content.empty()) submit(machine, content, "no maintenance, and ample capacity");
  // A frozen resource stays as it is, which the checks could not tell from a mistake.
  const bool grants = at_.blueprint.has(Dimension::kTickets) && !is_granted(cib) &&
                      (wants_ticket_ || at_.blueprint.ticket_loss == "freeze");
  if (grants) set_ticket(machine, true);
  return grants || !content.empty();
}

}  // namespace systole::simulation
