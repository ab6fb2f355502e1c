#include "lib/cib/group_mounts.h"

#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/services.h"

namespace systole::cib {
namespace {

Values values_without_rules(xml::Element configuration, xml::Element owner, std::string_view kind) {
  Values values;
  for (const xml::Element set : ranked_sets(configuration, owner, kind)) {
    if (!set.first_child("rule")) collect_values(configuration, set, values);
  }
  return values;
}

void collect_mounts(xml::Element configuration, xml::Element element,
                    std::vector<std::string>& directories) {
  if (element.is("configuration") || element.is("resources") || element.is("group")) {
    for (const xml::Element child : element.children())
      collect_mounts(configuration, child, directories);
  }
  if (!traits_of(element).is_mount_agent()) return;
  const std::string_view directory =
      values_without_rules(configuration, element, "instance_attributes")["directory"];
  if (directory.starts_with('/')) directories.emplace_back(directory);
}

}  // namespace

std::vector<std::string> exclusive_mounts(xml::Element configuration) {
  std::vector<std::string> directories;
  collect_mounts(configuration, configuration, directories);
  return directories;
}

std::map<std::string, std::vector<std::string>, std::less<>> mounts_before_members(
    xml::Element configuration) {
  std::map<std::string, std::vector<std::string>, std::less<>> found;
  const xml::Element resources =
      configuration ? configuration.first_child("resources") : configuration;
  if (!resources) return found;
  for (const xml::Element group : resources.children("group")) {
    if (!base::parse_bool(values_without_rules(configuration, group, "meta_attributes")["ordered"])
             .value_or(true))
      continue;
    std::vector<std::string> directories;
    for (const xml::Element member : group.children("primitive")) {
      if (!directories.empty()) found.emplace(member.id(), directories);
      collect_mounts(configuration, member, directories);
    }
  }
  return found;
}

std::map<std::string, std::string, std::less<>> addresses_before_checks(
    xml::Element configuration) {
  std::map<std::string, std::string, std::less<>> found;
  const xml::Element resources =
      configuration ? configuration.first_child("resources") : configuration;
  if (!resources) return found;
  for (const xml::Element group : resources.children("group")) {
    std::string_view address;
    for (const xml::Element member : group.children("primitive")) {
      const model::AgentTraits traits = traits_of(member);
      if (traits.is(model::AgentRole::kProgram) && member.attribute("class") == "ocf" &&
          (traits.shares_data || !traits.is_native)) {
        break;
      }
      if (traits.is(model::AgentRole::kAddress) && address.empty())
        address =
            values_without_rules(configuration, member, "instance_attributes")[traits.identity];
      if (traits.is(model::AgentRole::kCheck) && !address.empty())
        found.emplace(member.id(), address.substr(0, address.find('/')));
    }
  }
  return found;
}

}  // namespace systole::cib
