#include "crmd/admin/cli/cluster/address_plan.h"

#include <algorithm>
#include "crmd/admin/cli/cluster/link_state.h"
#include "crmd/admin/cli/cluster/new_conf.h"
#include "lib/base/strings.h"
#include "lib/corosync_conf/parse.h"

namespace systole::crmd::cluster_command {
namespace {

/// `nodes` have their new addresses.
base::Result<AddressPlan> add_stages(AddressPlan plan, machines::ConfSection conf,
                                     const std::vector<corosync_conf::Node>& nodes,
                                     const std::vector<std::uint32_t>& changed) {
  const auto set_link = [&](machines::ConfSection& target, std::uint32_t link,
                            std::uint32_t model) {
    const auto sections = target.section("nodelist").sections("node");
    for (std::size_t i = 0; i < nodes.size(); ++i)
      sections.at(i)->set(address_key(link), nodes[i].links.at(model));
  };
  machines::ConfSection last = conf;
  for (const std::uint32_t link : changed) set_link(last, link, link);
  const bool needs_spare = plan.kept_links.empty();
  std::uint32_t spare = 0;
  while (nodes.front().links.contains(spare)) ++spare;
  if (needs_spare && spare >= kLinkNumbers)
    return {base::Errc::kUsage, "with eight links, change one address at a time"};
  plan.probed = nodes;
  for (corosync_conf::Node& node : plan.probed) {
    if (needs_spare) node.links[spare] = node.links.at(changed.front());
    for (const std::uint32_t link : plan.kept_links) node.links.erase(link);
  }
  if (needs_spare) {
    set_link(conf, spare, changed.front());
    plan.stages.push_back(
        {base::cat("Adding the temporary link ", spare, "."), conf.text(), {spare}});
  }
  machines::ConfSection without = conf;
  for (const std::uint32_t link : changed) {
    erase_link(without, link);
    set_link(conf, link, link);
  }
  plan.stages.push_back({"Removing the link with the old address.", without.text()});
  plan.stages.push_back({"Adding the link with the new address.", conf.text(), changed});
  if (needs_spare) plan.stages.push_back({"Removing the temporary link.", last.text()});
  return plan;
}

base::Result<void> check_new_addresses(const std::vector<corosync_conf::Node>& nodes,
                                       const corosync_conf::Node& present,
                                       const corosync_conf::Node& wanted) {
  if (wanted.links.size() != present.links.size()) {
    return {base::Errc::kUsage, base::cat("give ", present.name, " ", present.links.size(),
                                          " address(es), one for each link, also those that stay")};
  }
  const auto same_number = [](const auto& a, const auto& b) { return a.first == b.first; };
  for (const corosync_conf::Node& other : nodes) {
    if (&other == &present) continue;
    if (!std::ranges::equal(other.links, present.links, same_number))
      return {base::Errc::kUsage, "the nodes in corosync.conf do not have the same links"};
    if (auto fits = check_beside(wanted, other); !fits) return fits;
  }
  return {};
}

}  // namespace

base::Result<AddressPlan> plan_address(const std::string& conf, const corosync_conf::Node& wanted) {
  auto settings = corosync_conf::parse(conf);
  auto sections = settings ? machines::ConfSection::read(conf) : settings.error();
  if (!sections) return sections.error();
  const auto node = std::ranges::find_if(settings->nodes, [&](const corosync_conf::Node& each) {
    return base::equal_ignoring_case(each.name, wanted.name);
  });
  if (node == settings->nodes.end())
    return {base::Errc::kNotFound,
            base::cat("corosync.conf has no node with the name '", wanted.name, "'")};
  if (auto fits = check_new_addresses(settings->nodes, *node, wanted); !fits) return fits.error();
  AddressPlan plan;
  std::vector<std::uint32_t> changed;
  const corosync_conf::Node before = *node;
  auto given = wanted.links.begin();
  for (auto& [link, address] : node->links) {
    const std::string& next = (given++)->second;
    (next == address ? plan.kept_links : changed).push_back(link);
    if (next == address) continue;
    if (has_addresses_of(before, {.name = "", .links = {{link, next}}}))
      return {base::Errc::kUsage, base::cat(next, " already belongs to another link")};
    plan.replaced[address] = next;
    address = next;
  }
  if (changed.empty()) return plan;
  return add_stages(std::move(plan), *std::move(sections), settings->nodes, changed);
}

}  // namespace systole::crmd::cluster_command
