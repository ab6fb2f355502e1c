#include "crmd/core/replication/bootstrap.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "crmd/core/replication/change.h"
#include "lib/base/strings.h"
#include "lib/cib/sections.h"

namespace systole::crmd {
namespace {

constexpr std::string_view kLastRefresh = "last-lrm-refresh";

bool is_own_option(xml::Element pair) {
  constexpr std::array<std::string_view, 4> kNames = {"have-watchdog", "dc-version",
                                                      "cluster-infrastructure", "cluster-name"};
  return std::find(kNames.begin(), kNames.end(), pair.attribute_or("name", "")) != kNames.end();
}

bool has_only_own_options(xml::Element crm_config) {
  for (const xml::Element set : crm_config.children()) {
    if (set.id() != kOptions) return false;
    for (const xml::Element pair : set.children()) {
      if (!is_own_option(pair)) return false;
    }
  }
  return true;
}

}  // namespace

bool only_describes(xml::Element configuration) {
  for (const xml::Element section : configuration.children()) {
    if (section.is("crm_config")) {
      if (!has_only_own_options(section)) return false;
    } else if (section.is("nodes")) {
      for (const xml::Element node : section.children()) {
        if (node.first_child()) return false;
      }
    } else if (section.first_child()) {
      return false;
    }
  }
  return true;
}

void remove_own_entries(xml::Element configuration) {
  std::vector<xml::Element> own;
  if (const xml::Element nodes = configuration.first_child("nodes")) {
    for (const xml::Element node : nodes.children()) {
      if (!node.first_child()) own.push_back(node);
    }
  }
  const xml::Element crm_config = configuration.first_child("crm_config");
  const xml::Element options =
      crm_config ? crm_config.first_child("cluster_property_set", kOptions) : xml::Element();
  if (options) {
    for (const xml::Element pair : options.children()) {
      if (is_own_option(pair) || pair.attribute("name") == kLastRefresh) own.push_back(pair);
    }
  }
  for (xml::Element element : own) element.remove();
  if (options && !options.first_child()) xml::Element(options).remove();
}

void note_configured(Replica& replica) {
  if (replica.stamp.configured) return;
  const xml::Element part = replica.document.root().first_child("configuration");
  replica.stamp.configured = part && !only_describes(part);
}

void note_refresh(const ReplicaContext& state, const std::string& node, const Now& now) {
  constexpr std::string_view kName = kLastRefresh;
  std::string set_id(kOptions);
  std::string pair_id = base::cat(kOptions, "-", kName);
  const cib::Section* section = cib::section_named("crm_config");
  const xml::Element config = cib::find_section(state.replica.document.root(), *section);
  if (config) {
    for (const xml::Element set : config.children("cluster_property_set")) {
      for (const xml::Element pair : set.children("nvpair")) {
        if (pair.attribute_or("name", "") != kName) continue;
        set_id = set.id();
        pair_id = pair.id();
      }
    }
  }
  const xml::Document input = xml::Document::create("crm_config");
  xml::Element set = input.root().append("cluster_property_set");
  set.set_attribute("id", set_id);
  xml::Element pair = set.append("nvpair");
  pair.set_attribute("id", pair_id);
  pair.set_attribute("name", kName);
  pair.set_attribute("value", std::to_string(wall_seconds(now)));
  modify_configuration(state, "crm_config", input, node, now);
}

}  // namespace systole::crmd
