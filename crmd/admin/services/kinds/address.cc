// --address: an IP address.

#include <algorithm>

#include "crmd/admin/machines/network.h"
#include "crmd/admin/services/kind.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

class AddressKind final : public Kind {
 public:
  std::vector<Word> words() const override { return {kAddress}; }
  bool runs(const ocf::AgentName& agent) const override {
    return model::traits_of(agent).is(model::AgentRole::kAddress) &&
           model::traits_of(agent).is_native;
  }

  void describe(const Service& /*service*/, const Member& member, Words& words) const override {
    const std::string prefix = member.parameter("cidr_netmask");
    words.add(kAddress, base::cat(member.identity(), prefix.empty() ? "" : "/", prefix));
  }

  base::Result<void> plan(const std::string& /*service*/, const Words& words,
                          Wishes& wishes) const override {
    for (const std::string& text : words.values(kAddress)) {
      const std::size_t slash = text.find('/');
      const auto address = machines::canonical_address(text.substr(0, slash));
      const std::string prefix = slash == std::string::npos ? "" : text.substr(slash + 1);
      const int longest = text.find(':') == std::string::npos ? 32 : 128;
      const int length = base::parse_integer<int>(prefix).value_or(0);
      if (!address || (slash != std::string::npos && (length < 1 || length > longest))) {
        return {base::Errc::kUsage,
                base::cat("'", text, "' is not an address, such as 192.0.2.100 or 192.0.2.100/24")};
      }
      wishes.push_back({.label = "address",
                        .agent = own_agent("ip"),
                        .rank = Rank::kOfAddress,
                        .parameters = {{"ip", *address}},
                        .optional = {"cidr_netmask"}});
      if (!prefix.empty()) wishes.back().parameters["cidr_netmask"] = prefix;
    }
    return {};
  }

  base::Result<void> complete(const Completion& completion, Member& member) const override {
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
