#include "lib/import/import.h"

#include <algorithm>
#include <array>
#include <set>

#include "lib/base/strings.h"
#include "lib/import/conversion.h"
#include "lib/import/heartbeat/haresources.h"
#include "lib/import/keepalived/keepalived.h"
#include "lib/import/ldirectord.h"
#include "lib/import/piranha.h"
#include "lib/import/resources.h"
#include "lib/model/agent_traits.h"

namespace systole::importer {
namespace {

using base::cat;

constexpr std::size_t kMostLinks = 8;

struct FormatRow {
  Format format;
  std::string_view name;
  /// The service that must not run beside the new cluster.
  std::string_view daemon;
  std::size_t most_files;
};

constexpr std::array kFormats = {FormatRow{Format::kHaresources, "haresources", "heartbeat", 2},
                                 FormatRow{Format::kLdirectord, "ldirectord", "ldirectord", 32},
                                 FormatRow{Format::kKeepalived, "keepalived", "keepalived", 32},
                                 FormatRow{Format::kPiranha, "lvs.cf", "pulse", 1}};

void check_options(Conversion& conversion, const FormatRow& format, std::size_t file_count) {
  const Options& options = conversion.options();
  if (file_count == 0) conversion.fail_usage("name the file to import");
  if (file_count > format.most_files) {
    conversion.fail_usage(
        cat("too many files; ", format.name, " takes at most ", format.most_files));
  }
  if (!options.addresses.empty() && format.format != Format::kLdirectord) {
    conversion.fail_usage("--address is only for ldirectord; the other formats have addresses");
  }
  if (options.keep_scripts && format.format != Format::kHaresources) {
    conversion.fail_usage("--keep-scripts is only for haresources");
  }
  if (!is_node_word(options.cluster_name)) {
    conversion.fail_usage(cat(excerpt(options.cluster_name), " cannot be the name of a cluster"));
  }
  for (const auto& [name, address] : options.hosts) {
    if (!Address::parse(address)) conversion.fail_usage("--resolve takes NAME=IP-ADDRESS");
  }
  std::set<std::string> names;
  for (const Node& node : options.nodes) {
    if (!is_node_word(node.name) || node.addresses.size() > kMostLinks ||
        !std::all_of(node.addresses.begin(), node.addresses.end(), is_node_word)) {
      conversion.fail_usage(
          "--node takes NAME or NAME=ADDRESS[,ADDRESS...], with up to 8 addresses");
    }
    if (!names.insert(node.name).second) {
      conversion.fail_usage(cat("--node names ", excerpt(node.name), " twice"));
    }
  }
}

void describe_nodes(Conversion& conversion, Format format) {
  const std::vector<Node>& nodes = conversion.cluster().nodes;
  if (nodes.empty()) {
    return conversion.leave_work(
        "The source does not name the nodes, so there is no corosync.conf. Write one, or import "
        "again with --node NAME=ADDRESS for each node.");
  }
  const auto links = [](const Node& node) {
    return std::max<std::size_t>(node.addresses.size(), 1);
  };
  for (const Node& node : nodes) {
    if (links(node) != links(nodes.front())) {
      conversion.fail_usage("all nodes need the same number of addresses; give them with --node");
    }
    if (!node.addresses.empty()) continue;
    conversion.leave_work(
        "corosync.conf has node names in place of addresses. Make sure that each name resolves to "
        "the node's own address and not to 127.0.1.1, or import again with --node NAME=ADDRESS.");
  }
  conversion.leave_work(
      "Create a key with corosync-keygen. Copy it and corosync.conf to /etc/corosync on every "
      "node.");
  if (conversion.cluster().dead_time) {
    conversion.leave_work(
        "The token timeout in corosync.conf tolerates an outage as long as the old dead time. A "
        "failover then begins after up to 2.2 times that; lower it if speed matters more.");
  }
  if (nodes.size() == 2 && format == Format::kHaresources) {
    conversion.leave_work(
        "Start both nodes. After a boot, a node starts no resources until it has seen its peer.");
  }
}

void set_unless_given(Parameters& pairs, const Parameters& wanted) {
  for (const auto& pair : wanted) {
    if (std::ranges::count(pairs, pair.first, &Parameters::value_type::first) == 0)
      pairs.push_back(pair);
  }
}

/// The settings are those of `service add --stateless`.
void make_stateless(Primitive& primitive) {
  set_unless_given(primitive.meta, {{"stateless", "true"}, {"requires", "nothing"}});
  if (!model::traits_of_name(primitive.agent).is(model::AgentRole::kAddress)) return;
  set_unless_given(primitive.parameters,
                   {{"run_arping", "false"}, {"nodad", "true"}, {"arp_count_refresh", "1"}});
  primitive.monitor_interval =
      std::min<Duration>(primitive.monitor_interval, std::chrono::seconds(2));
}

/// These programs never fence, so their users expect a failover without it.
void fail_over_without_fencing(Conversion& conversion) {
  for (Clone& clone : conversion.cluster().clones) make_stateless(clone.primitive);
  for (Group& group : conversion.cluster().groups) {
    for (Primitive& member : group.members) make_stateless(member);
  }
  conversion.leave_work(
      "The resources are stateless: as before, they fail over without fencing, and can run twice "
      "during a split of the network. If a script uses shared data, add a fence device, and unset "
      "stateless and requires.");
}

void describe_fencing(Conversion& conversion, Format format, Place place) {
  for (Primitive& device : conversion.cluster().fence_devices) {
    device.meta.emplace_back("failure-policy", "retry");
    device.meta.emplace_back("failure-timeout", "60s");
  }
  if (!conversion.cluster().fence_devices.empty()) {
    return conversion.leave_work(
        "Fencing is on. Install cluster-glue, which has the STONITH plugins, and test with "
        "'systole fence node NODE' that each node can be fenced.");
  }
  // Heartbeat's resources often have shared data.
  if (format != Format::kHaresources) return fail_over_without_fencing(conversion);
  // A configuration that enables fencing without any device is invalid. A stopped device makes it
  // valid and is never used, so that a lost node blocks its resources, which is the safe outcome.
  const std::string id = conversion.new_id(place, "fence-placeholder");
  conversion.cluster().fence_devices.push_back(
      {.id = id, .agent = "stonith:fence_ipmilan", .meta = {{"target-role", "Stopped"}}});
  conversion.leave_work(
      cat("Fencing is on, but the source has no fence device. Replace the stopped resource ", id,
          " with a device for each node. Until then, the resources of a lost node are not "
          "recovered until you power it off and run 'systole cluster unblock --confirm NODE'."));
}

/// A plan cannot know the attributes that the checks will set.
void describe_plan(Conversion& conversion) {
  for (const Location& location : conversion.cluster().locations) {
    if (location.score != kNever || location.conditions.empty()) continue;
    if (location.conditions.front().attribute == "#uname") continue;
    return conversion.leave_work(
        "A group starts only after its checks have passed. The first 'systole plan' can therefore "
        "list it under 'Down afterwards', and 'systole apply' then calls its start not predicted.");
  }
}

}  // namespace

std::optional<Format> format_named(std::string_view name) {
  for (const FormatRow& row : kFormats) {
    if (row.name == name) return row.format;
  }
  return std::nullopt;
}

base::Result<Converted> convert(Format format, const std::vector<Source>& sources,
                                const Options& options, const Files& files) {
  const FormatRow& row =
      *std::find_if(kFormats.begin(), kFormats.end(),
                    [&](const FormatRow& item) { return item.format == format; });
  Conversion conversion(options, files);
  check_options(conversion, row, sources.size());
  if (conversion.failed()) return conversion.finish();
  const Place first = conversion.whole_file(sources.front());
  if (format == Format::kHaresources) convert_heartbeat(conversion, sources);
  if (format == Format::kLdirectord) convert_ldirectord(conversion, sources);
  if (format == Format::kKeepalived) convert_keepalived(conversion, sources);
  if (format == Format::kPiranha) convert_piranha(conversion, sources.front());
  if (conversion.cluster().groups.empty() && conversion.cluster().clones.empty()) {
    conversion.fail(first, "there is nothing to convert; the file defines no active resource");
  }
  describe_fencing(conversion, format, first);
  describe_nodes(conversion, format);
  describe_plan(conversion);
  conversion.leave_work(cat("Stop and disable ", row.daemon,
                            " on every node before you apply the configuration. Nothing but the "
                            "cluster may start its addresses, file systems and services."));
  return conversion.finish();
}

}  // namespace systole::importer
