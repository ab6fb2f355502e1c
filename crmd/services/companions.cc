#include "crmd/services/companions.h"

#include <algorithm>
#include <array>

#include "crmd/mirrors/configured.h"
#include "crmd/services/needs.h"
#include "crmd/services/relations.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

struct CompanionRow {
  Member::Kind kind;
  std::string_view suffix;
  std::string_view agent;
};

constexpr std::array kCompanions = {
    CompanionRow{Member::Kind::kNeeds, "-needs", "ocf:systole:reach"},
    CompanionRow{Member::Kind::kMirror, "-mirror", "ocf:systole:mirror"},
    // A mirror of release 0.4 has these two.
    CompanionRow{Member::Kind::kMirror, "-mirror", "ocf:linbit:drbd"},
    CompanionRow{Member::Kind::kMirrorState, "-copies", "ocf:systole:mirror-state"},
    CompanionRow{Member::Kind::kDirector, "-directors", "ocf:systole:lvs"},
};

/// Also in a cluster of two, because a third node may be added later.
void restrict_to_nodes(xml::Element configuration, xml::Element clone,
                       const std::vector<std::string>& names) {
  using change::append_with_id;
  const std::string id = base::cat(clone.id(), "-nodes");
  xml::Element location =
      append_with_id(configuration.first_child("constraints"), "rsc_location", id);
  location.set_attribute("rsc", clone.id());
  location.set_attribute("resource-discovery", "never");
  xml::Element rule = append_with_id(location, "rule", id + "-rule");
  rule.set_attribute("score", "-INFINITY");
  for (const std::string& name : names) {
    xml::Element expression = append_with_id(rule, "expression", id + "-expression");
    expression.set_attribute("attribute", "#uname");
    expression.set_attribute("operation", "ne");
    expression.set_attribute("value", name);
  }
}

}  // namespace

std::string drbd_id(const std::string& service) {
  return service + "-drbd";
}

std::vector<Member> plan_mirror(const std::string& service, const MirroredMount& mirror) {
  if (mirror.is_native) {
    return {{.id = drbd_id(service),
             .agent = mirrors::native_agent(),
             .parameters = mirrors::native_parameters(service, mirror.nodes),
             .kind = Member::Kind::kMirror,
             .nodes = mirror.nodes,
             .can_be_validated = false}};
  }
  // These are never created. A repeated command finds them, and changes nothing.
  return {{.id = drbd_id(service),
           .agent = {"ocf", "linbit", "drbd"},
           .parameters = {{"drbd_resource", service}},
           .kind = Member::Kind::kMirror,
           .nodes = mirror.nodes,
           .can_be_validated = false},
          {.id = service + "-copy",
           .agent = {"ocf", "systole", "mirror-state"},
           .parameters = {{"resource", service}},
           .kind = Member::Kind::kMirrorState,
           .nodes = mirror.nodes}};
}

std::vector<xml::Element> find_companions(xml::Element configuration, const std::string& service) {
  std::vector<xml::Element> clones;
  for (const CompanionRow& row : kCompanions) {
    const xml::Element clone =
        change::find_resource(configuration, base::cat(service, row.suffix)).value_or({});
    const xml::Element primitive =
        clone && clone.is("clone") ? clone.first_child("primitive") : xml::Element();
    if (primitive && ocf::to_string(change::agent_of(primitive)) == row.agent) {
      clones.push_back(clone);
    }
  }
  return clones;
}

base::Result<xml::Element> put_companion(xml::Element configuration, xml::Element group,
                                         const Member& member) {
  const auto* row = std::ranges::find(kCompanions, member.kind, &CompanionRow::kind);
  CHECK(row != kCompanions.end());
  const std::string id = base::cat(group.id(), row->suffix);
  for (const std::string& name : {id, member.id}) {
    if (!change::has_id(configuration, name)) continue;
    return {base::Errc::kExists,
            base::cat("the name ", name, " is in use, and the service needs it")};
  }
  const xml::Element clone = change::append_with_id(group.parent(), "clone", id);
  const auto set = [&](std::string_view name, std::string_view value) {
    change::set_value(clone, change::kMeta, name, value);
  };
  set("failure-policy", "retry");
  if (member.kind == Member::Kind::kNeeds) prefer_reaching_nodes(configuration, group);
  if (!member.nodes.empty()) {
    set("clone-max", base::cat(member.nodes.size()));
    restrict_to_nodes(configuration, clone, member.nodes);
  }
  if (member.kind == Member::Kind::kMirror) set("promotable", "true");
  if (member.kind == Member::Kind::kMirror || member.kind == Member::Kind::kDirector) {
    put_colocation(configuration, group, clone, "INFINITY");
    put_order(configuration, group, clone);
  }
  return clone;
}

void add_promotion_operations(xml::Element configuration, xml::Element primitive) {
  const xml::Element operations = primitive.first_child("operations");
  // The monitors of the two roles must have different intervals.
  for (xml::Element operation : operations.children("op")) {
    if (operation.attribute("name") != "monitor") continue;
    operation.set_attribute("interval", "7s");
    operation.set_attribute("timeout", "60s");
  }
  for (const std::string_view name : {"promote", "demote", "monitor"}) {
    const bool is_monitor = name == "monitor";
    xml::Element operation = change::append_with_id(
        operations, "op", base::cat(primitive.id(), "-", name, is_monitor ? "-promoted" : ""));
    operation.set_attribute("name", name);
    operation.set_attribute("interval", is_monitor ? "10s" : "0s");
    operation.set_attribute("timeout", is_monitor ? "60s" : "120s");
    if (is_monitor) operation.set_attribute("role", change::promoted_role(configuration));
  }
}

}  // namespace systole::crmd::services
