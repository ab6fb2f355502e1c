#include "crmd/admin/change/maintenance.h"

#include <algorithm>

#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/operations.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/model/scalars.h"
#include "lib/xml/children.h"

namespace systole::crmd::change {
namespace {

constexpr std::string_view kMaintenanceMark = "systole-maintenance-1-";

/// The maintenance attribute of a resource, of a `<node>` or of `<crm_config>`.
struct MaintenanceSwitch {
  xml::Element owner;

  static MaintenanceSwitch of_pair(xml::Element pair) { return {pair.parent().parent()}; }

  bool is_cluster() const { return owner.is("crm_config"); }
  std::string_view attribute() const { return is_cluster() ? "maintenance-mode" : "maintenance"; }
  std::string_view set_tag() const {
    if (is_cluster()) return kProperties;
    return owner.is("node") ? kInstance : kMeta;
  }
  std::optional<std::string_view> value() const { return value_of(owner, set_tag(), attribute()); }
  bool is_on() const { return model::is_true(value().value_or("")); }
  /// The argument of `systole maintenance`.
  std::string_view name() const { return owner.attribute_or("uname", owner.id()); }
  std::string subject() const {
    if (is_cluster()) return "the cluster";
    return base::cat(owner.is("node") ? "node " : "", name());
  }
  /// Its owner is null if `configuration` lacks it.
  MaintenanceSwitch counterpart(xml::Element configuration) const {
    if (is_cluster()) return {configuration.first_child("crm_config")};
    if (owner.is("node")) return {find_node(configuration, name())};
    return {find_resource(configuration, name()).value_or(xml::Element())};
  }
};

/// Other tools keep the id when they change a value, so a marked pair counts only while it is true.
std::vector<xml::Element> active_marks(xml::Element configuration) {
  std::vector<xml::Element> pairs = elements_in(configuration);
  std::erase_if(pairs, [&](xml::Element each) {
    return !each.is("nvpair") || !each.id().starts_with(kMaintenanceMark) ||
           each.parent() == configuration ||
           each.attribute("name") != MaintenanceSwitch::of_pair(each).attribute() ||
           !model::is_true(each.attribute_or("value", ""));
  });
  return pairs;
}

/// The pair keeps its id if the new one is taken, or if another element refers to it.
void rename_pair(xml::Element configuration, xml::Element pair, const std::string& id) {
  const auto objects = [&](xml::Element other) {
    return other.id() == id || other.attribute("id-ref") == pair.id();
  };
  if (std::ranges::none_of(elements_in(configuration), objects)) pair.set_attribute("id", id);
}

void turn_maintenance(xml::Element configuration, MaintenanceSwitch target, bool on) {
  if (!target.owner || target.is_on() == on) return;
  if (!on) return remove_value(target.owner, target.set_tag(), target.attribute());
  set_value(target.owner, target.set_tag(), target.attribute(), "true");
  for (const xml::Element set : target.owner.children(target.set_tag())) {
    if (set.first_child("rule")) continue;
    for (const xml::Element pair : set.children("nvpair")) {
      if (pair.attribute("name") != target.attribute()) continue;
      rename_pair(configuration, pair, base::cat(kMaintenanceMark, set.id()));
    }
  }
}

/// The pair returns to its old place where possible, so that the plan shows no change.
void restore_mark(xml::Element wanted, MaintenanceSwitch target, xml::Element pair) {
  const xml::Element original = pair.parent();
  xml::Element set = target.owner.first_child(original.name(), original.id());
  if (!has_id(wanted, original.id())) {
    set = xml::insert_at_same_place(target.owner, original);
    set.remove_children();
  }
  if (set && !set.first_child("rule") && !has_id(wanted, pair.id())) {
    xml::insert_at_same_place(set, pair);
  } else {
    turn_maintenance(wanted, target, true);
  }
}

/// The switch of the service whose companion `target` is, if that service has one of `marks`.
std::optional<MaintenanceSwitch> leading_switch(xml::Element wanted, MaintenanceSwitch target,
                                                const std::vector<xml::Element>& marks) {
  for (const cib::ServiceElements& service : cib::find_services(wanted)) {
    if (std::ranges::count(service.companions, target.owner) == 0) continue;
    for (const xml::Element pair : marks) {
      if (MaintenanceSwitch::of_pair(pair).owner.id() == service.main.id())
        return MaintenanceSwitch{service.main};
    }
  }
  return std::nullopt;
}

}  // namespace

base::Result<void> set_maintenance(xml::Element configuration, const std::string& name, bool on) {
  std::vector<xml::Element> owners;
  if (has_node(configuration, name)) {
    const base::Result<xml::Element> entry =
        on ? node_entry(configuration, name) : find_node(configuration, name);
    if (!entry) return entry.error();
    owners = {*entry};
  } else if (const auto resource = find_resource(configuration, name)) {
    // Otherwise the cluster would, for example, restart DRBD below the service.
    owners = cib::find_companions(configuration, name);
    owners.push_back(*resource);
  } else if (name.empty() && configuration.first_child("crm_config")) {
    owners = {configuration.first_child("crm_config")};
  } else {
    return {base::Errc::kNotFound,
            base::cat("the configuration has no node or resource '", name, "'")};
  }
  for (const xml::Element owner : owners) turn_maintenance(configuration, {owner}, on);
  return {};
}

void keep_marked_maintenance(xml::Element wanted, xml::Element current, Warnings& warnings) {
  const std::vector<xml::Element> marks = active_marks(current);
  for (const xml::Element pair : active_marks(wanted)) {
    if (std::ranges::count(marks, pair.id(), &xml::Element::id) > 0) continue;
    rename_pair(wanted, pair, base::cat(pair.parent().id(), "-", pair.attribute_or("name", "")));
  }
  for (const xml::Element pair : marks) {
    const MaintenanceSwitch target = MaintenanceSwitch::of_pair(pair).counterpart(wanted);
    if (!target.owner || target.value()) continue;
    const auto service = leading_switch(wanted, target, marks);
    if (service && service->value() && !service->is_on()) continue;
    restore_mark(wanted, target, pair);
    if (service) continue;
    warnings.push_back(
        base::cat("The maintenance of ", target.subject(),
                  " continues, although the file omits it. To end it, run: systole maintenance off",
                  target.is_cluster() ? "" : " ", target.name()));
  }
}

std::vector<std::string> remove_marked_maintenance(xml::Element configuration) {
  std::vector<std::string> subjects;
  for (xml::Element pair : active_marks(configuration)) {
    subjects.push_back(MaintenanceSwitch::of_pair(pair).subject());
    xml::Element set = pair.parent();
    pair.remove();
    if (set.nodes().empty()) set.remove();
  }
  return subjects;
}

}  // namespace systole::crmd::change
