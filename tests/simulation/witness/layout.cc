#include "tests/simulation/witness/layout.h"

#include "lib/base/strings.h"
#include "lib/model/witness.h"
#include "tests/simulation/blueprint_xml.h"

namespace systole::simulation {

namespace {

using base::cat;

std::string layout_operation(const std::string& id, std::string_view name, int interval,
                             int timeout, std::string_view role = "") {
  return cat("<op id='", id, "-", name, interval, "' name='", name, "' interval='", interval,
             "s' timeout='", timeout, "s'", role.empty() ? "" : cat(" role='", role, "'"), "/>");
}

std::string layout_primitive(const std::string& id, std::string_view type,
                             const std::string& content) {
  return cat("<primitive id='", id, "' class='ocf' provider='systole' type='", type, "'>", content,
             "</primitive>");
}

std::string layout_member(const std::string& id, std::string_view type, const std::string& sets) {
  return layout_primitive(id, type,
                          sets + in_section("operations", layout_operation(id, "monitor", 10, 20) +
                                                              layout_operation(id, "stop", 0, 60)));
}

std::string layout_meta(const std::string& id, std::string_view name, std::string_view value,
                        bool is_stopped) {
  return with_id("meta_attributes", id + "-meta",
                 nvpair(id, "failure-policy", "retry") + nvpair(id, name, value) +
                     (is_stopped ? nvpair(id, "target-role", "Stopped") : ""));
}

std::string layout_group(const std::string& name, bool is_mirrored, bool is_covered,
                         bool is_stopped) {
  std::string out = layout_meta(name, "resource-stickiness", "100", is_stopped);
  if (is_mirrored) {
    out += layout_member(
        name + "-mount", "filesystem",
        setting("instance_attributes", name + "-disk", "device", "/dev/drbd/by-res/" + name));
  }
  out += layout_member(name + "-ip", "ip", "");
  out += layout_member(name + "-program", "program",
                       setting("meta_attributes", name + "-consent", model::kWitnessConsent,
                               is_covered ? "true" : "false"));
  return with_id("group", name, out);
}

std::string layout_mirror(const std::string& name, bool is_stopped) {
  const std::string id = name + "-drbd";
  std::string operations =
      layout_operation(id, "monitor", 7, 60) + layout_operation(id, "monitor", 10, 60, "Promoted");
  for (const std::string_view action : {"start", "stop", "promote", "demote"})
    operations += layout_operation(id, action, 0, 120);
  const std::string content = setting("instance_attributes", id + "-parameters", "resource", name) +
                              in_section("operations", operations);
  return with_id("clone", name + "-mirror",
                 layout_meta(name + "-mirror", "promotable", "true", is_stopped) +
                     layout_primitive(id, "mirror", content));
}

std::string layout_ties(const std::string& name) {
  return cat("<rsc_colocation id='", name, "-with' rsc='", name, "' with-rsc='", name,
             "-mirror' with-rsc-role='Promoted' score='INFINITY'/><rsc_order id='", name,
             "-after' first='", name, "-mirror' first-action='promote' then='", name,
             "' then-action='start'/>");
}

std::string layout_nodes(const Layout& layout) {
  std::string out;
  for (const std::size_t side : {0U, 1U}) {
    out += cat("<node id='", side + 1, "' uname='node", side + 1, "'>",
               setting("instance_attributes", cat("node", side + 1, "-settings"), "standby",
                       layout.drained_side == side ? "on" : "off"),
               "</node>");
  }
  return out;
}

}  // namespace

Layout draw_layout(Random& random) {
  Layout out;
  out.services = {"db"};
  if (random.chance(40)) out.services.emplace_back("files");
  out.mirrors = out.services.size();
  if (random.chance(20)) out.services.emplace_back("web");
  out.has_device = random.chance(30);
  out.is_covered = !out.has_device || random.chance(65);
  for (std::size_t i = 0; i < out.services.size(); ++i)
    out.preferred_nodes.push_back(random.between(1, 2));
  return out;
}

std::string configuration_of(const Layout& layout) {
  std::string resources;
  std::string constraints;
  for (std::size_t i = 0; i < layout.services.size(); ++i) {
    const std::string& name = layout.services[i];
    const bool is_stopped = layout.stopped_service == i;
    if (is_stopped && layout.is_stopped_service_removed) continue;
    resources += layout_group(name, i < layout.mirrors, layout.is_covered, is_stopped);
    constraints += cat("<rsc_location id='", name, "-prefers' rsc='", name,
                       "' score='50' node='node", layout.preferred_nodes[i], "'/>");
    if (i >= layout.mirrors) continue;
    resources += layout_mirror(name, is_stopped);
    constraints += layout_ties(name);
  }
  std::string properties =
      nvpair("options", model::kWitnessProperty, "https://witness:2390") +
      nvpair("options", "maintenance-mode", layout.is_in_maintenance ? "true" : "false") +
      nvpair("options", "stonith-enabled", layout.is_fencing_enabled ? "true" : "false");
  if (layout.has_device) {
    properties += nvpair("options", "two-node-fencing-delay", "15s");
    resources += cat("<primitive id='power' class='stonith' type='fence_simulated'>",
                     setting("instance_attributes", "power-hosts", "pcmk_host_list", "node1 node2"),
                     "</primitive>");
  }
  return in_section(
      "configuration",
      in_section("crm_config", with_id("cluster_property_set", "options", properties)) +
          in_section("nodes", layout_nodes(layout)) + in_section("resources", resources) +
          in_section("constraints", constraints));
}

}  // namespace systole::simulation
