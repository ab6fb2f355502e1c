// systole cluster link add and remove.

#include <algorithm>

#include "crmd/admin/change/application.h"
#include "crmd/admin/cli/cluster/actions.h"
#include "crmd/admin/cli/cluster/mirror_links.h"
#include "crmd/admin/cli/cluster/new_conf.h"
#include "crmd/admin/machines/new_node.h"

#include "crmd/admin/cli/cluster/link_state.h"
#include "crmd/admin/machines/timeouts.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"

namespace systole::crmd::cluster_command {
namespace {

/// The new address of each node, in the order of the nodelist.
base::Result<std::vector<std::string>> read_addresses(const machines::RunningCluster& cluster,
                                                      const std::vector<std::string>& words) {
  const std::vector<corosync_conf::Node>& all = cluster.settings().nodes;
  std::vector<std::string> addresses(all.size());
  for (std::size_t i = 1; i < words.size(); ++i) {
    const auto given = parse_node(words[i]);
    if (!given) return given.error();
    const corosync_conf::Node* node = cluster.find(given->name);
    if (node == nullptr)
      return {base::Errc::kNotFound, base::cat("there is no node '", given->name, "'")};
    const std::string& address = given->links.begin()->second;
    if (given->links.size() > 1 || std::ranges::count(addresses, address) > 0) break;
    addresses[static_cast<std::size_t>(node - all.data())] = address;
  }
  if (words.size() == all.size() + 1 && std::ranges::count(addresses, "") == 0) return addresses;
  return {base::Errc::kUsage, base::cat("give each node one address of its own, such as ",
                                        all.front().name, "=198.51.100.11")};
}

/// The link that has these addresses from an earlier run, or else the first free one.
base::Result<std::uint32_t> choose_link(const std::vector<corosync_conf::Node>& all,
                                        const std::vector<std::string>& addresses) {
  for (const auto& [link, address] : all.front().links) {
    const auto has_it = [number = link](const corosync_conf::Node& node,
                                        const std::string& wanted) {
      return node.links.contains(number) && node.links.at(number) == wanted;
    };
    if (std::ranges::equal(all, addresses, has_it)) return link;
  }
  for (const corosync_conf::Node& node : all) {
    for (const auto& [link, address] : node.links) {
      if (std::ranges::count(addresses, address) == 0) continue;
      return {base::Errc::kExists, base::cat(address, " already belongs to link ", link)};
    }
  }
  for (std::uint32_t link = 0; link < kLinkNumbers; ++link) {
    if (!all.front().links.contains(link)) return link;
  }
  return {base::Errc::kTooLarge, "Corosync allows no more than eight links"};
}

/// With a spare link, knet must give a broken one up before the token is lost. A file that leaves
/// this to Corosync's defaults stays so.
base::Result<void> adapt_link_timeouts(machines::ConfSection& conf,
                                       const machines::RunningCluster& cluster) {
  const auto is_pinned = [](const machines::ConfSection* link) {
    return !link->value("knet_ping_timeout").empty();
  };
  machines::ConfSection before = cluster.conf();
  if (std::ranges::none_of(before.section("totem").sections("interface"), is_pinned)) return {};
  return machines::set_link_timeouts(conf, cluster.settings());
}

/// Completes `conf`. Returns an exit code if the command ends without publishing it.
base::Result<std::optional<int>> review_links(const Invocation& invocation,
                                              machines::RunningCluster& cluster,
                                              machines::ConfSection& conf,
                                              const std::vector<machines::Machine*>& all,
                                              std::vector<std::string> objections) {
  const auto adapted = adapt_link_timeouts(conf, cluster);
  const auto differing = adapted ? cluster.objections_to_publish(conf, all) : adapted.error();
  if (!differing) return differing.error();
  if (invocation.call.has(change::kDryRun))
    return std::optional(invocation.runner.show_conf(conf.text()));
  objections.insert(objections.end(), differing->begin(), differing->end());
  if (!objections.empty() && !invocation.call.has(change::kForce)) {
    return std::optional(invocation.runner.refuse(objections));
  }
  return std::optional<int>();
}

/// A failure does not fail the command, because a script for release 0.5 opens only Corosync's
/// port.
void try_to_move_mirrors(const Invocation& invocation, const LinkedNodes& cluster,
                         std::string_view advice) {
  if (const auto moved = move_mirrors(cluster, invocation.runner); !moved) {
    invocation.call.warn(
        base::cat("the mirrors have not moved: ", moved.error().message, "\n", advice));
  }
}

base::Result<int> add_link(const Invocation& invocation, machines::RunningCluster& cluster,
                           const std::vector<machines::Machine*>& all,
                           const std::vector<std::string>& service_addresses) {
  const std::vector<corosync_conf::Node> members = cluster.settings().nodes;
  const auto addresses = read_addresses(cluster, invocation.words);
  const auto link = addresses ? choose_link(members, *addresses) : addresses.error();
  if (!link) return link.error();
  machines::ConfSection conf = cluster.conf();
  const std::vector<machines::ConfSection*> sections = conf.section("nodelist").sections("node");
  std::vector<machines::NewNode> machines(members.size());
  for (std::size_t i = 0; i < members.size(); ++i) {
    sections.at(i)->set(address_key(*link), (*addresses)[i]);
    machines[i] = {{members[i].id, members[i].name, 1, {{*link, (*addresses)[i]}}},
                   cluster.session(members[i].name).value_or(nullptr)};
  }
  if (!members.front().links.contains(*link)) {
    if (auto open = machines::check_ports(machines); !open) return open.error();
  }
  const auto ended = review_links(invocation, cluster, conf, all, {});
  if (!ended || ended->has_value())
    return ended ? base::Result<int>(ended->value_or(0)) : ended.error();
  if (auto done = invocation.runner.run(cluster.publish(conf, all)); !done) return done.error();
  const auto works = await_link(all, *link);
  if (!works) return works.error();
  invocation.runner.say(base::cat("Link ", *link, " connects all nodes."));
  LinkedNodes linked{members, all, service_addresses};
  for (std::size_t i = 0; i < members.size(); ++i)
    linked.nodes[i].links = {{*link, (*addresses)[i]}};
  try_to_move_mirrors(
      invocation, linked,
      "Then run this command again. Until then, a service on a mirror does not fail over "
      "when its node loses the clients' network.");
  return invocation.runner.finish();
}

base::Result<int> remove_link(const Invocation& invocation, machines::RunningCluster& cluster,
                              const std::vector<machines::Machine*>& all,
                              const std::vector<std::string>& service_addresses) {
  const auto link =
      base::parse_integer<std::uint32_t>(invocation.words.size() == 2 ? invocation.words[1] : "");
  if (!link || *link >= kLinkNumbers) {
    return {base::Errc::kUsage,
            "give the number of the link, which is the N of ringN_addr in corosync.conf"};
  }
  auto remaining = cluster.settings().nodes.front().links;
  remaining.erase(*link);
  if (remaining.empty())
    return {base::Errc::kUnsafe, "the cluster needs this link, because it has no other"};
  std::vector<std::string> objections;
  std::erase_if(remaining, [&](const auto& each) { return !expect_connected(all, each.first); });
  if (remaining.empty()) {
    objections.emplace_back("no other link connects all nodes, so the cluster would split");
  }
  machines::ConfSection conf = cluster.conf();
  erase_link(conf, *link);
  const auto ended = review_links(invocation, cluster, conf, all, std::move(objections));
  if (!ended || ended->has_value())
    return ended ? base::Result<int>(ended->value_or(0)) : ended.error();
  // The mirrors go first, because a repeated command finds the link's addresses only in the file.
  if (!remaining.empty()) {
    LinkedNodes linked{cluster.settings().nodes, all, service_addresses, cluster.settings().nodes};
    for (corosync_conf::Node& node : linked.nodes)
      std::erase_if(node.links, [&](const auto& each) { return !remaining.contains(each.first); });
    for (corosync_conf::Node& node : linked.with_ending_link)
      std::erase_if(node.links, [&](const auto& each) { return each.first != *link; });
    // An earlier run may have removed the link.
    std::erase_if(linked.with_ending_link, [](const auto& node) { return node.links.empty(); });
    try_to_move_mirrors(invocation, linked,
                        "Keep the network of the removed link, which they still use. To move them, "
                        "add the link again and remove it.");
  }
  if (auto done = invocation.runner.run(cluster.publish(conf, all)); !done) return done.error();
  invocation.runner.say(base::cat("The cluster does not use link ", *link, "."));
  return invocation.runner.finish();
}

}  // namespace

base::Result<int> link(const Invocation& invocation) {
  const std::string action = invocation.words.empty() ? "" : invocation.words.front();
  if (action != "add" && action != "remove") {
    return {base::Errc::kUsage, "say 'link add NAME=ADDRESS...' or 'link remove NUMBER'"};
  }
  auto cluster = machines::RunningCluster::open(invocation.call);
  if (cluster && cluster->settings().transport != "knet") {
    return {base::Errc::kUnsupported,
            "only the transport knet has several links; see corosync.conf(5)"};
  }
  const auto seen = cluster ? cluster->require_online() : cluster.error();
  const auto all = seen ? cluster->sessions() : seen.error();
  if (!all) return all.error();
  const xml::Element configuration = seen->cib.document.root().first_child("configuration");
  const std::vector<std::string> addresses = observer::read_cluster_facts(configuration).addresses;
  return action == "add" ? add_link(invocation, *cluster, *all, addresses)
                         : remove_link(invocation, *cluster, *all, addresses);
}

}  // namespace systole::crmd::cluster_command
