#include "crmd/dashboard/metrics/pacemaker_series.h"

#include <algorithm>
#include <array>
#include <limits>
#include <vector>

#include "crmd/dashboard/metrics/exposition.h"
#include "lib/base/strings.h"
#include "lib/cli/element.h"
#include "lib/model/execution.h"
#include "lib/text/masking.h"
#include "policy/render/node_attributes.h"
#include "policy/render/node_xml.h"
#include "policy/render/resource_text.h"
#include "policy/render/resource_xml.h"
#include "policy/render/words.h"
#include "policy/status/fail_counts.h"
#include "policy/status/queries.h"

// The exporter reads the XML of `crm_mon --inactive`. Nodes, attributes and resources are taken
// from the elements that crm_mon prints rather than from the status, so that the two cannot drift.
namespace systole::crmd::dashboard {
namespace {

namespace render = policy::render;

constexpr double kInfinite = std::numeric_limits<double>::infinity();
constexpr std::array<std::string_view, 9> kNodeStatuses = {
    "dc",       "expected_up", "maintenance",    "online", "pending",
    "shutdown", "standby",     "standby_onfail", "unclean"};
constexpr std::array<std::string_view, 5> kResourceStatuses = {"active", "blocked", "failed",
                                                               "failure_ignored", "orphaned"};

std::string_view attribute_of(const cli::Element& element, std::string_view name) {
  for (const auto& [key, value] : element.attributes()) {
    if (key == name) return value;
  }
  return {};
}

void append_nodes(std::string& out, const policy::Status& status) {
  Family family(out, "ha_cluster_pacemaker_nodes", MetricType::kGauge,
                "Whether the node has the status.");
  cli::Element nodes("nodes");
  render::add_nodes_xml(status, {}, false, nodes);
  for (const cli::Element& node : nodes.children()) {
    for (const std::string_view name : kNodeStatuses) {
      family.add_flag({{"node", attribute_of(node, "name")},
                       {"status", name},
                       {"type", attribute_of(node, "type")}},
                      attribute_of(node, name == "dc" ? "is_dc" : name) == "true");
    }
  }
}

void append_node_attributes(std::string& out, const policy::Status& status) {
  Family family(out, "ha_cluster_pacemaker_node_attributes", MetricType::kGauge,
                "An attribute of an online node. The value is always 1.");
  cli::Element root("root");
  render::add_node_attributes_xml(status, {}, root);
  if (root.children().empty()) return;
  for (const cli::Element& node : root.children().front().children()) {
    for (const cli::Element& attribute : node.children()) {
      const std::string_view name = attribute_of(attribute, "name");
      family.add({{"name", name},
                  {"node", attribute_of(node, "name")},
                  {"value", text::mask_value(name, attribute_of(attribute, "value"))}},
                 1);
    }
  }
}

/// `parent` is the group or clone of the primitive, or the root.
void add_primitive(Family& family, const cli::Element& primitive, const cli::Element& parent) {
  const auto id_if = [&](std::string_view kind) {
    return parent.name() == kind ? attribute_of(parent, "id") : std::string_view();
  };
  const std::vector<cli::Element>& nodes = primitive.children();
  const std::string_view node = nodes.empty() ? "" : attribute_of(nodes.back(), "name");
  const std::string role = base::to_lower(attribute_of(primitive, "role"));
  for (const std::string_view name : kResourceStatuses) {
    family.add_flag({{"agent", attribute_of(primitive, "resource_agent")},
                     {"clone", id_if("clone")},
                     {"group", id_if("group")},
                     {"managed", attribute_of(primitive, "managed")},
                     {"node", node},
                     {"resource", attribute_of(primitive, "id")},
                     {"role", role},
                     {"status", name}},
                    attribute_of(primitive, name) == "true");
  }
}

void append_resources(std::string& out, const policy::Status& status) {
  Family family(out, "ha_cluster_pacemaker_resources", MetricType::kGauge,
                "Whether the resource has the status.");
  const render::ListOptions options{.inactive = true};
  for (const policy::RscId id : status.top_level) {
    if (!status.resource(id).internal && !render::is_shown(status, id, options)) continue;
    cli::Element root("root");
    render::add_resource_xml(status, id, options, root);
    const cli::Element& top = root.children().front();
    // The exporter looks only one level down, so it misses bundles and cloned groups.
    const cli::Element& parent = top.name() == "resource" ? root : top;
    for (const cli::Element& child : parent.children()) {
      if (child.name() == "resource") add_primitive(family, child, parent);
    }
  }
}

/// Whether crm_mon lists the operation in a node's history.
bool is_listed(const model::HistoryOperation& op) {
  const bool probe = op.operation == "monitor" && op.interval_ms == 0;
  const bool unfinished = op.status == policy::op_status::kPending && op.rc == policy::rc::kUnknown;
  return op.operation != "notify" && !unfinished && !(probe && op.rc == policy::rc::kNotRunning);
}

/// crm_mon's node history is not used here, because it formats the time of every operation.
void append_fail_counts(std::string& out, const policy::Status& status) {
  // promtool accepts the suffix _count only for histograms, summaries and untyped metrics.
  Family counts(out, "ha_cluster_pacemaker_fail_count", MetricType::kUntyped,
                "The fail count of the resource on the node.");
  std::string threshold_text;
  Family thresholds(threshold_text, "ha_cluster_pacemaker_migration_threshold", MetricType::kGauge,
                    "The fail count at which the resource is banned from the node.");
  for (const policy::NodeId node_id : status.node_order) {
    const policy::Node& node = status.node(node_id);
    if (!node.online || node.state == nullptr) continue;
    for (const model::HistoryResource& history : node.state->history) {
      if (std::ranges::none_of(history.operations, is_listed)) continue;
      const auto id = policy::find_resource(status, history.id);
      if (!id) continue;
      const policy::Resource& resource = status.resource(*id);
      const Labels labels = {{"node", node.name}, {"resource", render::shown_name(resource)}};
      const base::Score count = policy::recorded_fail_count(status, *id, node_id).count;
      counts.add(labels, count.is_plus_infinity() ? kInfinite : std::max(count.value(), 0));
      thresholds.add(labels, resource.migration_threshold.value());
    }
  }
  out += threshold_text;
}

double exported_score(std::string_view text) {
  if (text == "INFINITY") return kInfinite;
  if (text == "-INFINITY") return -kInfinite;
  if (text.starts_with('+')) text.remove_prefix(1);
  return static_cast<double>(base::parse_integer<std::int64_t>(text).value_or(0));
}

void append_locations(std::string& out, xml::Element cib) {
  const xml::Element configuration = cib.first_child("configuration");
  const xml::Element constraints = configuration ? configuration.first_child("constraints") : cib;
  if (!constraints) return;
  Family family(out, "ha_cluster_pacemaker_location_constraints", MetricType::kGauge,
                "The score of the location constraint.");
  for (const xml::Element location : constraints.children("rsc_location")) {
    family.add({{"constraint", location.id()},
                {"node", location.attribute_or("node", "")},
                {"resource", location.attribute_or("rsc", "")},
                {"role", base::to_lower(location.attribute_or("role", ""))}},
               exported_score(location.attribute_or("score", "")));
  }
}

}  // namespace

void append_pacemaker_series(std::string& out, xml::Element cib, const policy::Status& status) {
  append_fail_counts(out, status);
  append_locations(out, cib);
  append_node_attributes(out, status);
  append_nodes(out, status);
  append_resources(out, status);
  Family(out, "ha_cluster_pacemaker_stonith_enabled", MetricType::kGauge,
         "Whether fencing is enabled.")
      .add_flag({}, status.options.fencing_enabled);
  Family(out, "ha_cluster_pacemaker_maintenance_mode_enabled", MetricType::kGauge,
         "Whether the whole cluster is in maintenance.")
      .add_flag({}, status.options.maintenance_mode);
}

}  // namespace systole::crmd::dashboard
