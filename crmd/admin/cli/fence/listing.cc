// systole fence list: the devices, and the order in which they are tried for each node.

#include <algorithm>

#include "crmd/admin/cli/fence/actions.h"
#include "crmd/admin/fences/witness_paths.h"
#include "lib/base/strings.h"
#include "lib/cib/properties.h"
#include "lib/cli/json.h"
#include "lib/cli/table.h"
#include "lib/model/witness.h"
#include "lib/text/masking.h"

namespace systole::crmd::fence_command {
namespace {

/// It has only the parameters that say where the device is, because any other may be a secret.
struct ListedDevice {
  std::string id;
  std::string agent;
  std::string address;
  std::string plug;
  std::vector<std::string> targets{};
};

struct ListedNode {
  std::string name;
  std::vector<std::vector<std::string>> levels;
  bool has_topology = false;
  std::optional<std::string> obstacle{};  ///< why it cannot be fenced now

  bool uses(const std::string& device) const {
    return std::ranges::any_of(
        levels, [&](const auto& level) { return std::ranges::count(level, device) > 0; });
  }
};

struct Listing {
  bool is_enabled = false;
  std::vector<ListedDevice> devices{};
  std::vector<ListedNode> nodes{};
};

/// The value of the first of `names`, which are separated by spaces, that the device has.
std::string shown_parameter(const policy::Resource& device, std::string_view names) {
  for (const std::string_view name : base::split(names, " ")) {
    for (const model::AttributeSet& set : device.config->parameters) {
      const auto pair = std::ranges::find(set.values, name, &model::NameValue::name);
      if (pair != set.values.end()) return text::mask_text(pair->value);
    }
  }
  return "";
}

Listing read_listing(const facts::Source& source, const facts::Cib& cib) {
  const policy::Status status = policy::read_status(*cib.snapshot);
  const facts::FenceRoutes routes(cib.document.root(), facts::cluster_nodes(*cib.snapshot),
                                  source.sbd().value_or({}).value);
  const facts::Situation now = facts::failure_now(source.corosync().value_or({}).value);
  Listing listing{status.options.fencing_enabled};
  for (const std::string& name : fence_targets(status)) {
    ListedNode node{name, routes.configured_routes(name), !routes.levels(name).empty()};
    if (routes.witness_suffices() && routes.fencers().contains(name))
      node.levels.push_back({std::string(fences::kWitnessWord)});
    if (routes.routes(name, now).empty())
      node.obstacle = text::mask_text(routes.obstacle(name, now));
    listing.nodes.push_back(std::move(node));
  }
  for (const policy::Resource& resource : status.resources) {
    if (!resource.is_fence_device() || resource.removed || resource.config == nullptr) continue;
    ListedDevice device{std::string(resource.base_id), std::string(resource.agent.type),
                        shown_parameter(resource, "ip ipaddr devices"),
                        shown_parameter(resource, "plug port")};
    // Each instance of a clone is a resource.
    if (std::ranges::count(listing.devices, device.id, &ListedDevice::id) > 0) continue;
    for (const ListedNode& node : listing.nodes) {
      if (node.uses(device.id)) device.targets.push_back(node.name);
    }
    listing.devices.push_back(std::move(device));
  }
  const std::string_view urls = cib::property_text(cib.document.root(), model::kWitnessProperty);
  if (!urls.empty()) {
    listing.devices.push_back(
        {std::string(fences::kWitnessWord), "etcd", text::mask_text(urls), ""});
    if (routes.witness_suffices())
      listing.devices.back().targets = facts::cluster_nodes(*cib.snapshot);
  }
  return listing;
}

std::string or_dash(const std::string& text) {
  return text.empty() ? "-" : text;
}

std::string levels_text(const ListedNode& node) {
  std::vector<std::string> parts;
  parts.reserve(node.levels.size());
  for (const auto& level : node.levels) parts.push_back(base::join(level, " and "));
  return or_dash(base::join(parts, node.has_topology ? ", then " : " or "));
}

std::string listing_text(const Listing& listing, const cli::Terminal& terminal) {
  std::vector<cli::Row> devices = {{"DEVICE", "AGENT", "ADDRESS", "PLUG", "FENCES"}};
  for (const ListedDevice& each : listing.devices) {
    devices.push_back({each.id, each.agent, or_dash(each.address), or_dash(each.plug),
                       or_dash(base::join(each.targets, ", "))});
  }
  std::vector<cli::Row> nodes = {{"NODE", "FENCED BY", "PROBLEM"}};
  for (const ListedNode& each : listing.nodes) {
    nodes.push_back({each.name, levels_text(each), each.obstacle.value_or("-")});
  }
  return base::cat(
      listing.devices.empty() ? "No fence device is configured; see systole fence add --help.\n"
                              : cli::table_text(devices, terminal),
      "\n", cli::table_text(nodes, terminal),
      listing.is_enabled ? "" : "\nFencing is disabled, so the cluster uses no device.\n");
}

/// As schemas/api/fence-list-1.schema.json describes it.
std::string listing_json(const Listing& listing) {
  const auto device = [](const ListedDevice& each) -> cli::Json {
    return {{"id", each.id},
            {"agent", each.agent},
            {"address", cli::or_null(each.address)},
            {"plug", cli::or_null(each.plug)},
            {"targets", each.targets}};
  };
  const auto node = [](const ListedNode& each) -> cli::Json {
    return {{"name", each.name},
            {"levels", each.levels},
            {"ordered", each.has_topology},
            {"problem", cli::or_null(each.obstacle)}};
  };
  return cli::json_text({{"version", 1},
                         {"fencing_enabled", listing.is_enabled},
                         {"devices", cli::json_array(listing.devices, device)},
                         {"nodes", cli::json_array(listing.nodes, node)}});
}

}  // namespace

std::vector<std::string> fence_targets(const policy::Status& status) {
  std::vector<std::string> names;
  for (const policy::Node& node : status.nodes) {
    if (!node.is_guest()) names.emplace_back(node.name);
  }
  return names;
}

base::Result<int> list_devices(cli::Call& call) {
  const auto source = facts::choose_source(call);
  const auto cib = source ? source->read_cib() : source.error();
  if (!cib) return cib.error();
  const Listing listing = read_listing(*source, *cib);
  call.print(call.wants_json() ? listing_json(listing) : listing_text(listing, call.terminal()));
  return 0;
}

}  // namespace systole::crmd::fence_command
