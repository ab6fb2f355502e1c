#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/base/xml_escape.h"
#include "lib/import/cluster.h"

namespace systole::importer {
namespace {

using base::cat;

class XmlText {
 public:
  void open(const std::string& name, const Parameters& attributes = {}) {
    tag(name, attributes, ">\n");
    open_.push_back(name);
  }
  void leaf(const std::string& name, const Parameters& attributes = {}) {
    tag(name, attributes, "/>\n");
  }
  void close() {
    text_ += cat(std::string(2 * (open_.size() - 1), ' '), "</", open_.back(), ">\n");
    open_.pop_back();
  }
  const std::string& text() const { return text_; }

 private:
  void tag(const std::string& name, const Parameters& attributes, std::string_view end) {
    text_ += cat(std::string(2 * open_.size(), ' '), "<", name);
    for (const auto& [key, value] : attributes) {
      text_ += cat(" ", key, "=\"", base::escaped_xml(value, base::XmlEscapes::kMarkup), "\"");
    }
    text_ += end;
  }

  std::string text_;
  Words open_;
};

void write_pairs(XmlText& xml, const std::string& element, const std::string& id,
                 const Parameters& pairs, const std::string& node = "") {
  if (pairs.empty()) return;
  xml.open(element, {{"id", id}});
  if (!node.empty()) {
    xml.open("rule", {{"id", id + ".rule"}, {"score", "INFINITY"}});
    xml.leaf(
        "expression",
        {{"id", id + ".rule-1"}, {"attribute", "#uname"}, {"operation", "eq"}, {"value", node}});
    xml.close();
  }
  for (const auto& [name, value] : pairs) {
    xml.leaf("nvpair", {{"id", cat(id, "-", name)}, {"name", name}, {"value", value}});
  }
  xml.close();
}

void write_primitive(XmlText& xml, const Primitive& primitive) {
  const Words agent = split_fields(primitive.agent, ":");
  Parameters attributes = {{"id", primitive.id}, {"class", agent.front()}};
  if (agent.size() == 3) attributes.emplace_back("provider", agent[1]);
  attributes.emplace_back("type", agent.back());
  xml.open("primitive", attributes);
  write_pairs(xml, "instance_attributes", primitive.id + ".params", primitive.parameters);
  int number = 0;
  for (const auto& [node, pairs] : primitive.node_parameters) {
    write_pairs(xml, "instance_attributes", cat(primitive.id, ".node", ++number), pairs, node);
  }
  write_pairs(xml, "meta_attributes", primitive.id + ".meta", primitive.meta);
  xml.open("operations");
  for (const std::string_view name : {"start", "stop", "monitor"}) {
    const Duration interval = name == "monitor" ? primitive.monitor_interval : Duration();
    xml.leaf("op", {{"id", cat(primitive.id, ".", name)},
                    {"name", std::string(name)},
                    {"interval", base::cib_duration(interval)},
                    {"timeout", base::cib_duration(primitive.timeout)}});
  }
  xml.close();
  xml.close();
}

void write_group(XmlText& xml, Group group) {
  xml.open("group", {{"id", group.id}});
  // The stickiness of the members adds up. Only the first has any, so that the sum keeps its
  // relation to the location scores however long the group is.
  Parameters meta = {{"resource-stickiness", "0"}, {"failure-policy", "retry"}};
  if (group.failure_timeout) {
    meta.emplace_back("failure-timeout", base::cib_duration(*group.failure_timeout));
  }
  write_pairs(xml, "meta_attributes", group.id + ".meta", meta);
  if (group.stickiness != 0) {
    group.members.front().meta.emplace_back("resource-stickiness", cat(group.stickiness));
  }
  for (const Primitive& member : group.members) write_primitive(xml, member);
  xml.close();
}

void write_location(XmlText& xml, const Location& location) {
  const std::string score = location.score == kNever ? "-INFINITY" : cat(location.score);
  Parameters attributes = {{"id", location.id}, {"rsc", location.resource}};
  if (location.conditions.empty()) {
    attributes.insert(attributes.end(), {{"node", location.node}, {"score", score}});
    return xml.leaf("rsc_location", attributes);
  }
  xml.open("rsc_location", attributes);
  const bool is_fixed = location.score_attribute.empty();
  xml.open("rule",
           {{"id", location.id + ".rule"},
            {is_fixed ? "score" : "score-attribute", is_fixed ? score : location.score_attribute}});
  int number = 0;
  for (const Condition& condition : location.conditions) {
    Parameters expression = {{"id", cat(location.id, ".rule-", ++number)},
                             {"attribute", condition.attribute},
                             {"operation", condition.operation}};
    if (!condition.value.empty()) expression.emplace_back("value", condition.value);
    xml.leaf("expression", expression);
  }
  xml.close();
  xml.close();
}

void write_dependency(XmlText& xml, const Dependency& dependency) {
  xml.leaf("rsc_order", {{"id", dependency.order_id},
                         {"kind", dependency.colocation_id.empty() ? "Optional" : "Mandatory"},
                         {"first", dependency.needed},
                         {"then", dependency.resource}});
  if (dependency.colocation_id.empty()) return;
  xml.leaf("rsc_colocation", {{"id", dependency.colocation_id},
                              {"score", "INFINITY"},
                              {"rsc", dependency.resource},
                              {"with-rsc", dependency.needed}});
}

}  // namespace

std::string cib_text(const Cluster& cluster) {
  XmlText xml;
  xml.open("cib", {{"validate-with", "pacemaker-3.9"},
                   {"admin_epoch", "0"},
                   {"epoch", "1"},
                   {"num_updates", "0"}});
  xml.open("configuration");
  xml.open("crm_config");
  write_pairs(xml, "cluster_property_set", "cib-bootstrap-options", {{"stonith-enabled", "true"}});
  xml.close();
  // The cluster adds the nodes itself, with the ids that Corosync gives them.
  xml.leaf("nodes");
  xml.open("resources");
  for (const Primitive& device : cluster.fence_devices) write_primitive(xml, device);
  for (const Clone& clone : cluster.clones) {
    xml.open("clone", {{"id", clone.id}});
    write_pairs(xml, "meta_attributes", clone.id + ".meta",
                {{"interleave", "true"},
                 {"failure-policy", "retry"},
                 {"failure-timeout", base::cib_duration(kQuickRetry)}});
    write_primitive(xml, clone.primitive);
    xml.close();
  }
  for (const Group& group : cluster.groups) write_group(xml, group);
  xml.close();
  xml.open("constraints");
  for (const Location& location : cluster.locations) write_location(xml, location);
  for (const Dependency& dependency : cluster.dependencies) write_dependency(xml, dependency);
  xml.close();
  xml.close();
  xml.leaf("status");
  xml.close();
  return xml.text();
}

}  // namespace systole::importer
