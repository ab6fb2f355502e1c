#include "crmd/cli/mirror/configured.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/model/records.h"

namespace systole::crmd::mirror_command {
namespace {

constexpr std::chrono::seconds kAdvisedMountTimeout{60};

std::string parameter_in(xml::Element primitive, std::string_view name) {
  return std::string(plan_command::value_of(primitive, plan_command::kInstance, name).value_or(""));
}

std::vector<xml::Element> children_of(xml::Element parent, std::string_view tag) {
  const xml::NodeRange children = parent.children(tag);
  return {children.begin(), children.end()};
}

}  // namespace

ocf::AgentName native_agent() {
  return {"ocf", "systole", "mirror"};
}

plan_command::Parameters native_parameters(const std::string& name,
                                           std::vector<std::string> nodes) {
  std::ranges::sort(nodes);
  return {{"resource", name}, {"nodes", base::join(nodes, " ")}};
}

std::vector<ConfiguredMirror> find_mirrors(xml::Element configuration) {
  std::vector<ConfiguredMirror> mirrors;
  for (const xml::Element element : plan_command::elements_in(configuration)) {
    if (!element.is("primitive")) continue;
    if (plan_command::agent_of(element) == native_agent()) {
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

void allow_time_for_check(xml::Element group) {
  for (xml::Element operation : plan_command::elements_in(group)) {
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
  for (xml::Element set : children_of(primitive, plan_command::kInstance)) set.remove();
  for (const auto& [parameter, value] : native_parameters(name, nodes)) {
    plan_command::set_value(primitive, plan_command::kInstance, parameter, value);
  }
  plan_command::remove_value(primitive.parent(), plan_command::kMeta, "notify");
  for (xml::Element ban : children_of(configuration.first_child("constraints"), "rsc_location")) {
    if (ban.id().starts_with(model::kDrbdBanPrefix) && ban.attribute("rsc") == mirror->clone()) {
      ban.remove();
    }
  }
  if (const auto group = plan_command::find_resource(configuration, name))
    allow_time_for_check(*group);
  if (const auto reporter = plan_command::find_resource(configuration, name + "-copy");
      reporter && reporter->attribute("type") == "mirror-state" && reporter->parent().is("clone")) {
    plan_command::remove_resource(configuration, reporter->parent());
  }
  return {};
}

}  // namespace systole::crmd::mirror_command
