#include "crmd/survey/conditions/unit_list.h"

#include <algorithm>
#include <array>
#include <cctype>

#include "lib/base/strings.h"
#include "lib/cib/group_mounts.h"
#include "lib/cib/services.h"
#include "lib/ocf/agent.h"
#include "lib/ocf/unit_name.h"

namespace systole::observer {
namespace {

/// In the order of ListedUnit::Kind.
constexpr std::array<std::string_view, 4> kKindWords = {"managed", "unmanaged", "cloned", "mount"};
/// No id of a CIB looks like this.
constexpr std::string_view kNoId = "-";

constexpr std::string_view kNeededUnits =
    "corosync corosync-qdevice pacemaker pacemaker_remote sbd sbd_remote systole-guard "
    "systole-lone-start ssh sshd dbus dbus-broker systemd-journald systemd-udevd "
    "networking NetworkManager systemd-networkd";

/// The characters are those of systemd.unit(5). The name becomes a part of paths and of patterns.
bool is_valid_unit_name(std::string_view name) {
  const auto is_allowed = [](char each) {
    return std::isalnum(static_cast<unsigned char>(each)) != 0 ||
           std::string_view(":-_.\\@").find(each) != std::string_view::npos;
  };
  return !name.empty() && !name.starts_with('.') && name.find("@.") == std::string_view::npos &&
         std::ranges::all_of(name, is_allowed);
}

/// Empty if the primitive is no unit.
std::string unit_of_primitive(xml::Element primitive) {
  xml::Element definition = primitive;
  if (const auto name = primitive.attribute("template")) {
    while (definition && !definition.is("resources")) definition = definition.parent();
    if (definition) definition = definition.first_child("template", *name);
    if (!definition) return "";
  }
  const ocf::AgentName agent{std::string(definition.attribute_or("class", "")), "",
                             std::string(definition.attribute_or("type", ""))};
  return ocf::resolved_standard(agent) == "systemd" ? ocf::unit_name(agent.type) : "";
}

void collect_listed_units(xml::Element element, UnitList& units) {
  if (element.is("primitive")) {
    const xml::Element parent = element.parent();
    units.push_back({.kind = cib::has_instances(element) ? ListedUnit::Kind::kCloned
                                                         : ListedUnit::Kind::kManaged,
                     .unit = unit_of_primitive(element),
                     .resource = std::string(element.id()),
                     .group = std::string(parent.is("group") ? parent.id() : "")});
  } else if (!element.is("bundle")) {
    for (const xml::Element child : element.children()) collect_listed_units(child, units);
  }
}

}  // namespace

UnitList list_units(xml::Element element) {
  UnitList units;
  const bool is_whole = element.is("configuration");
  if (const xml::Element top = is_whole ? element.first_child("resources") : element)
    collect_listed_units(top, units);
  std::erase_if(units, [](const ListedUnit& each) { return !is_valid_unit_name(each.unit); });
  if (!is_whole || units.empty()) return units;
  for (const std::string& directory : cib::exclusive_mounts(element))
    units.push_back({.kind = ListedUnit::Kind::kMount, .unit = ocf::mount_unit(directory)});
  return units;
}

std::string unit_list_text(const UnitList& units) {
  const auto word = [](std::string_view id) { return id.empty() ? kNoId : id; };
  std::string text;
  for (const ListedUnit& each : units) {
    text += base::cat(kKindWords.at(static_cast<std::size_t>(each.kind)), " ", each.unit, " ",
                      word(each.resource), " ", word(each.group), "\n");
  }
  return text;
}

UnitList parse_unit_list(std::string_view text) {
  const auto id = [](std::string_view word) { return std::string(word == kNoId ? "" : word); };
  UnitList units;
  for (const std::string_view line : base::split(text, "\n")) {
    const std::vector<std::string_view> words = base::split(line, " ");
    if (words.size() != 4 || !is_valid_unit_name(words[1])) continue;
    const auto* kind = std::ranges::find(kKindWords, words[0]);
    if (kind == kKindWords.end()) continue;
    units.push_back({static_cast<ListedUnit::Kind>(kind - kKindWords.begin()),
                     std::string(words[1]), id(words[2]), id(words[3])});
  }
  return units;
}

bool is_needed_by_cluster(std::string_view unit) {
  return (unit.ends_with(ocf::kServiceSuffix) || unit.ends_with(".socket")) &&
         std::ranges::count(base::split(kNeededUnits, " "), unit.substr(0, unit.rfind('.'))) > 0;
}

}  // namespace systole::observer
