#include "crmd/admin/mirrors/configured.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/model/records.h"

namespace systole::crmd::mirrors {
namespace {

constexpr std::chrono::seconds kAdvisedMountTimeout{60};

std::string parameter_in(xml::Element primitive, std::string_view name) {
  return std::string(change::value_of(primitive, change::kInstance, name).value_or(""));
}

std::vector<xml::Element> children_of(xml::Element parent, std::string_view tag) {
  const xml::NodeRange children = parent.children(tag);
  return {children.begin(), children.end()};
}

}  // namespace

ocf::AgentName native_agent() {
  return {"ocf", "systole", "mirror"};
}

change::Parameters native_parameters(const std::string& name, std::vector<std::string> nodes) {
  std::ranges::sort(nodes);
  return {{"resource", name}, {"nodes", base::join(nodes, " ")}};
}

std::vector<ConfiguredMirror> find_mirrors(xml::Element configuration) {
  std::vector<ConfiguredMirror> mirrors;
  for (const xml::Element element : change::elements_in(configuration)) {
    if (!element.is("primitive")) continue;
    if (const model::AgentTraits traits = cib::traits_of(element);
        traits.is_native && traits.is(model::AgentRole::kMirror)) {
      const std::string nodes = parameter_in(element, "nodes");
      const std::vector<std::string_view> names = base::split(nodes, " ");
      mirrors.push_back(
          {parameter_in(element, "resource"), element, true, {names.begin(), names.end()}});
    } else if (std::string name = parameter_in(element, "drbd_resource"); !name.empty()) {
      mirrors.push_back({std::move(name), element, false});
    }
  }
  return mirrors;
}

base::Result<ConfiguredMirror> find_mirror(xml::Element configuration, const std::string& name) {
  for (ConfiguredMirror& mirror : find_mirrors(configuration)) {
    if (mirror.name == name) return std::move(mirror);
  }
  return {base::Errc::kNotFound, base::cat("the cluster has no mirror '", name, "'")};
}

std::vector<std::string> nodes_of_mirror(xml::Element configuration, std::string_view service) {
  const xml::Element constraints = configuration.first_child("constraints");
  const xml::Element location =
      constraints ? constraints.first_child("rsc_location", base::cat(service, "-mirror-nodes"))
                  : constraints;
  std::vector<std::string> names;
  if (!location) return names;
  for (const xml::Element each : change::elements_in(location)) {
    if (each.is("expression")) names.emplace_back(each.attribute_or("value", ""));
  }
  return names;
}

void allow_time_for_check(xml::Element group) {
  for (xml::Element operation : change::elements_in(group)) {
    if (!operation.is("op") || operation.attribute("name") != "start") continue;
    const auto timeout = base::parse_duration(operation.attribute_or("timeout", ""));
    if (timeout.value_or({}) == kAdvisedMountTimeout &&
        parameter_in(operation.parent().parent(), "device").starts_with("/dev/drbd")) {
      operation.set_attribute("timeout", "1h");
    }
  }
}

base::Result<void> convert_configuration(xml::Element configuration, const std::string& name,
                                         const std::vector<std::string>& nodes) {
  auto mirror = find_mirror(configuration, name);
  if (!mirror) return mirror.error();
  if (mirror->is_native) return {};
  xml::Element primitive = mirror->primitive;
  primitive.set_attribute("provider", native_agent().provider);
  primitive.set_attribute("type", native_agent().type);
  for (xml::Element set : children_of(primitive, change::kInstance)) set.remove();
  for (const auto& [parameter, value] : native_parameters(name, nodes)) {
    change::set_value(primitive, change::kInstance, parameter, value);
  }
  change::remove_value(primitive.parent(), change::kMeta, "notify");
  for (xml::Element ban : children_of(configuration.first_child("constraints"), "rsc_location")) {
    if (ban.id().starts_with(model::kDrbdBanPrefix) && ban.attribute("rsc") == mirror->clone()) {
      ban.remove();
    }
  }
  if (const auto group = change::find_resource(configuration, name)) allow_time_for_check(*group);
  if (const auto reporter = change::find_resource(configuration, name + "-copy");
      reporter && cib::traits_of(*reporter).is(model::AgentRole::kMirrorState) &&
      reporter->parent().is("clone")) {
    change::remove_resource(configuration, reporter->parent());
  }
  return {};
}

}  // namespace systole::crmd::mirrors
