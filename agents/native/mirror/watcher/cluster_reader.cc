#include "agents/native/mirror/watcher/cluster_reader.h"

#include <algorithm>
#include <filesystem>

#include "lib/base/strings.h"
#include "lib/cib/group_mounts.h"
#include "lib/cib/properties.h"
#include "lib/model/mirror_report.h"
#include "lib/model/records.h"

namespace systole::mirror {
namespace {

xml::Element child_of(xml::Element parent, std::string_view tag) {
  return parent ? parent.first_child(tag) : xml::Element();
}

xml::Element entry_of(xml::Element section, std::string_view node) {
  if (!section) return {};
  for (const xml::Element entry : section.children()) {
    if (base::equal_ignoring_case(entry.attribute_or("uname", ""), node)) return entry;
  }
  return {};
}

/// Sets with rules are left out.
cib::Values values_in(xml::Element cib, xml::Element owner, std::string_view kind) {
  const xml::Element configuration = cib.first_child("configuration");
  cib::Values values;
  if (!owner || !configuration) return values;
  for (const xml::Element set : cib::ranked_sets(configuration, owner, kind)) {
    if (!set.first_child("rule")) cib::collect_values(configuration, set, values);
  }
  return values;
}

bool says_maintenance(cib::Values values) {
  return base::parse_bool(values["maintenance"]).value_or(false) ||
         !base::parse_bool(values["is-managed"]).value_or(true);
}

/// A repair changes DRBD on both nodes, so the maintenance of either counts.
bool is_in_maintenance(xml::Element cib, std::string_view mirror, const Settings& settings) {
  const xml::Element configuration = cib.first_child("configuration");
  const xml::Element resources = child_of(configuration, "resources");
  const xml::Element primitive =
      resources ? xml::find(resources, "primitive", settings.primitive) : xml::Element();
  if (!primitive || cib::property_is_true(cib, "maintenance-mode")) return true;
  for (const xml::Element owner :
       {primitive, primitive.parent(), resources.first_child("group", mirror),
        configuration.first_child("rsc_defaults")}) {
    if (says_maintenance(values_in(cib, owner, "meta_attributes"))) return true;
  }
  const auto is_maintained = [&](std::string_view node) {
    const xml::Element entry = entry_of(configuration.first_child("nodes"), node);
    return says_maintenance(values_in(cib, entry, "instance_attributes")) ||
           says_maintenance(transient_attributes(cib, node));
  };
  return is_maintained(settings.node) || is_maintained(settings.peer);
}

PeerNode state_of_peer(xml::Element cib, const Settings& settings) {
  const xml::Element entry = entry_of(cib.first_child("status"), settings.peer);
  if (!entry) return PeerNode::kAbsent;
  if (entry.attribute("in_ccm") == "true" && entry.attribute("crmd") == "online") {
    return PeerNode::kOnline;
  }
  // A node that has left in maintenance is down too, and still runs DRBD. Only a fencing erases the
  // history of its resources.
  const bool is_down = entry.attribute("in_ccm") == "false" && entry.attribute("join") == "down" &&
                       entry.attribute("expected") == "down";
  return is_down && !entry.first_child("lrm") ? PeerNode::kOff : PeerNode::kAbsent;
}

}  // namespace

cib::Values transient_attributes(xml::Element cib, std::string_view node) {
  return values_in(cib, child_of(entry_of(cib.first_child("status"), node), "transient_attributes"),
                   "instance_attributes");
}

ClusterFacts read_cluster(xml::Element cib, std::string_view mirror, const Settings& settings,
                          const FencingFacts& fencing) {
  ClusterFacts facts{
      .is_known = true,
      .peer_node = state_of_peer(cib, settings),
      .has_quorum = base::parse_bool(cib.attribute_or("have-quorum", "")).value_or(false) ||
                    cib::property_text(cib, "no-quorum-policy") == "ignore",
      .is_in_maintenance = is_in_maintenance(cib, mirror, settings),
      .fencing = fencing.kind,
      .fencing_time = fencing.time};
  if (facts.peer_node != PeerNode::kOnline) return facts;
  const cib::Values attributes = transient_attributes(cib, settings.peer);
  const auto message = attributes.find(base::cat(kPeerMessagePrefix, mirror));
  if (message != attributes.end()) facts.peer = parse_peer_message(message->second);
  facts.is_peer_all_current = std::ranges::all_of(attributes, [](const auto& attribute) {
    return !attribute.first.starts_with(model::kMirrorAttributePrefix) ||
           attribute.second == "current";
  });
  return facts;
}

bool is_stopping_user_of(xml::Element cib, std::string_view node, const std::string& directory) {
  const xml::Element records =
      child_of(child_of(entry_of(cib.first_child("status"), node), "lrm"), "lrm_resources");
  if (!records) return false;
  const auto is_directory = [&](const std::string& path) {
    return std::filesystem::path(path + "/").lexically_normal() == directory + "/";
  };
  for (const auto& [id, mounts] : cib::mounts_before_members(cib.first_child("configuration"))) {
    const xml::Element record = records.first_child("lrm_resource", id);
    if (!record) continue;
    for (const xml::Element entry : record.children("lrm_rsc_op")) {
      if (entry.attribute("operation") == "stop" && entry.attribute("op-status") == "-1" &&
          std::ranges::any_of(mounts, is_directory))
        return true;
    }
  }
  return false;
}

std::string read_peer_disk(xml::Element cib, std::string_view mirror, const Settings& settings) {
  const cib::Values values = transient_attributes(cib, settings.peer);
  const auto report = values.find(base::cat(model::kMirrorReportPrefix, mirror));
  if (report == values.end()) return "";
  return model::parse_mirror_report(report->second).value_or(model::MirrorReport()).disk;
}

}  // namespace systole::mirror
