// --address: an IP address.

#include <algorithm>
#include <cctype>
#include <set>

#include "crmd/admin/machines/network.h"
#include "crmd/admin/services/kind.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

/// The name may have a label, as in "eth0:web".
bool is_interface_name(std::string_view name) {
  return !name.empty() && name.front() != ':' && name.front() != '-' &&
         std::ranges::all_of(name,
                             [](unsigned char c) { return std::isgraph(c) != 0 && c != '/'; });
}

/// Reads IP[/PREFIX][/NIC]. A part that begins with a digit is the prefix.
base::Result<change::Parameters> address_parameters(const std::string& text) {
  const base::Error invalid{
      base::Errc::kUsage,
      base::cat("'", text,
                "' is not an address, such as 192.0.2.100, 192.0.2.100/24 or 192.0.2.100/24/eth0")};
  std::size_t slash = text.find('/');
  const auto address = machines::canonical_address(text.substr(0, slash));
  if (!address) return invalid;
  change::Parameters parameters = {{"ip", *address}};
  if (slash != std::string::npos &&
      std::isdigit(static_cast<unsigned char>(text[slash + 1])) != 0) {
    const std::size_t begin = slash + 1;
    slash = text.find('/', begin);
    const std::string prefix = text.substr(begin, slash - begin);
    const int length = base::parse_integer<int>(prefix).value_or(0);
    if (length < 1 || length > (address->find(':') == std::string::npos ? 32 : 128)) return invalid;
    parameters["cidr_netmask"] = prefix;
  }
  if (slash == std::string::npos) return parameters;
  if (!is_interface_name(text.substr(slash + 1))) return invalid;
  parameters["nic"] = text.substr(slash + 1);
  return parameters;
}

/// A provider routes a single address to the node, and no interface is in its network. Such an
/// address gets the interface of the gateway. The agent must not guess that: a network manager also
/// removes the node's network for a while, and the address would then start on another interface.
base::Result<void> choose_hosted_interface(Nodes& nodes, Member& member) {
  const std::string address = member.identity();
  const std::string_view single = address.find(':') == std::string::npos ? "32" : "128";
  if (member.parameter("cidr_netmask") != single || !member.parameter("nic").empty()) return {};
  std::set<std::string> interfaces;
  bool is_attached = false;
  nodes.ask([&](machines::Machine& node) -> base::Result<void> {
    const auto route = node.attempt({{"ip", "-oneline", "route", "get", address}});
    if (!route) return route.error();
    const std::vector<std::string_view> words = base::split(route->out, " \n");
    const auto device = std::ranges::find(words, "dev");
    if (words.end() - device < 2) return {};
    is_attached = is_attached || std::ranges::count(words, "via") == 0;
    interfaces.emplace(device[1]);
    return {};
  });
  if (is_attached || interfaces.empty()) return {};
  if (interfaces.size() > 1) {
    return {
        base::Errc::kUsage,
        base::cat("the nodes reach ", address, " through interfaces with different names, such as ",
                  *interfaces.begin(), " and ", *interfaces.rbegin(),
                  "; give them one name, or one alternative name, and write ", address, "/", single,
                  "/NAME")};
  }
  member.parameters["nic"] = *interfaces.begin();
  return {};
}

class AddressKind final : public Kind {
 public:
  std::vector<Word> words() const override { return {kAddress}; }
  bool runs(const ocf::AgentName& agent) const override {
    return model::traits_of(agent).is(model::AgentRole::kAddress) &&
           model::traits_of(agent).is_native;
  }

  void describe(const Service& /*service*/, const Member& member, Words& words) const override {
    std::string text = member.identity();
    for (const char* name : {"cidr_netmask", "nic"}) {
      if (const std::string value = member.parameter(name); !value.empty()) text += "/" + value;
    }
    words.add(kAddress, text);
  }

  base::Result<void> plan(const std::string& /*service*/, const Words& words,
                          Wishes& wishes) const override {
    for (const std::string& text : words.values(kAddress)) {
      auto parameters = address_parameters(text);
      if (!parameters) return parameters.error();
      // `nic` is not optional, because the files of release 0.6 could not name it.
      wishes.push_back({.label = "address",
                        .agent = own_agent("ip"),
                        .rank = Rank::kOfAddress,
                        .parameters = *std::move(parameters),
                        .optional = {"cidr_netmask"}});
    }
    return {};
  }

  base::Result<void> complete(const Completion& completion, Member& member) const override {
    if (member.is_new) {
      if (auto chosen = choose_hosted_interface(completion.nodes, member); !chosen) return chosen;
    }
    const bool is_stateless = completion.after.is_stateless();
    if (!member.is_new && is_stateless == completion.before.is_stateless()) return {};
    // An address fails while a switch restarts, and must not ban the node for good. With a
    // stateless service, a node without its cable tries a takeover, and must be usable soon after
    // the repair.
    member.meta["failure-timeout"] = is_stateless ? "10s" : "60s";
    // The kernel of a node whose programs hang still answers for the address. Also, a second copy
    // may have attracted the clients and then disappeared without our knowledge.
    for (const auto& [name, value] : change::Parameters{
             {"run_arping", "false"}, {"nodad", "true"}, {"arp_count_refresh", "1"}}) {
      if (is_stateless) {
        member.parameters.emplace(name, value);
      } else if (!member.is_new) {
        member.parameters.erase(name);
      }
    }
    return {};
  }

  void write(xml::Element /*configuration*/, xml::Element /*group*/, xml::Element primitive,
             const Member& member) const override {
    if (!member.meta.contains("stateless")) return;
    // The interval limits how long clients send to a copy that has disappeared.
    for (xml::Element each : change::elements_in(primitive)) {
      if (each.is("op") && each.attribute("name") == "monitor" && !each.attribute("role"))
        each.set_attribute("interval", "2s");
    }
  }
};

}  // namespace

const Kind& address_kind() {
  static const AddressKind kKind;
  return kKind;
}

}  // namespace systole::crmd::services
