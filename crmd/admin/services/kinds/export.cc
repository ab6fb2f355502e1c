// --export: the NFS server for the first mount.

#include <algorithm>

#include "crmd/admin/machines/managed_units.h"
#include "crmd/admin/services/kind.h"
#include "crmd/admin/services/unit_takeover.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

constexpr Word kExport{
    {"export", 0, "CLIENTS[,OPTION]...", "Export the mirror or the first mount\nwith NFS"}};

/// In a list of YAML, "[192.0.2.0/24,ro]" is two values, and the network would get write access.
bool is_export_option(std::string_view word) {
  return word.find('=') != std::string_view::npos || word.ends_with("_squash") ||
         word.ends_with("subtree_check") ||
         std::ranges::count(base::split("ro rw sync async secure insecure", " "), word) > 0;
}

/// Whether `text` is HOST[/PREFIX][,OPTION]..., where no option is another host.
bool is_export(std::string_view text) {
  constexpr int kLongestPrefix = 128;
  constexpr int kLongestIpv4Prefix = 32;
  if (text.empty() || text.starts_with(',') || text.starts_with('-') ||
      text.find_first_of(" \t\n()") != std::string::npos)
    return false;
  const std::vector<std::string_view> words = base::split(text, ",");
  const std::vector<std::string_view> network = base::split(words.front(), "/");
  const int prefix = network.size() > 1 ? base::parse_integer<int>(network[1]).value_or(0) : 0;
  const bool is_ipv6 = words.front().find(':') != std::string_view::npos;
  return !is_export_option(words.front()) &&
         prefix <= (is_ipv6 ? kLongestPrefix : kLongestIpv4Prefix) &&
         std::none_of(words.begin() + 1, words.end(), [](std::string_view option) {
           return option.substr(0, option.find('=')).find_first_of("./:*") !=
                  std::string_view::npos;
         });
}

class ExportKind final : public Kind {
 public:
  std::vector<Word> words() const override { return {kExport}; }
  bool runs(const ocf::AgentName& agent) const override {
    return model::traits_of(agent).is(model::AgentRole::kExport);
  }

  void describe(const Service& /*service*/, const Member& member, Words& words) const override {
    std::string clients = member.parameter("clients");
    std::ranges::replace(clients, '(', ',');
    for (const std::string_view each : base::split(clients, ") "))
      words.add(kExport, std::string(each));
  }

  base::Result<void> plan(const std::string& /*service*/, const Words& words,
                          Wishes& wishes) const override {
    if (!words.has(kExport)) return {};
    const Wish* mount = first_wish(wishes, model::AgentRole::kMount);
    if (mount == nullptr)
      return {base::Errc::kUsage, "--export needs the directory of --mirror or --mount"};
    std::vector<std::string> clients;
    for (const std::string& text : words.values(kExport)) {
      if (!is_export(text)) {
        return {base::Errc::kUsage,
                "--export takes a host or a network and its options, such as "
                "192.0.2.0/24,no_root_squash; repeat it for more networks"};
      }
      const std::size_t comma = text.find(',');
      clients.push_back(comma == std::string::npos
                            ? text
                            : base::cat(text.substr(0, comma), "(", text.substr(comma + 1), ")"));
    }
    const Wish* address = first_wish(wishes, model::AgentRole::kAddress);
    if (address == nullptr)
      return {base::Errc::kUsage, "--export needs an --address for its clients"};
    // Clients tell servers apart by this name, so it must differ between clusters.
    const std::string server = "nfs-" + base::md5_hex(address->parameters.at("ip")).substr(0, 12);
    // A client that reached the address before the server would get errors instead of waiting.
    wishes.push_back({.label = "nfs",
                      .agent = own_agent("nfs"),
                      .rank = Rank::kOfExport,
                      .parameters = {{"directory", mount->parameters.at("directory")},
                                     {"clients", base::join(clients, " ")}},
                      .defaults = {{"server_name", server}}});
    return {};
  }

  base::Result<void> take_over(const Takeover& takeover) const override {
    takeover.ask([&](machines::Machine& node, const Candidate& candidate) -> base::Result<void> {
      machines::UnitSurvey survey(node, {});
      UnitReports units;
      // The agent takes the place of these units, so what starts them is left alone.
      for (const std::string& name : machines::units_of_agent(candidate.member.agent))
        units[name] = {survey.show(name)};
      plan_disabling(takeover, node, units);
      if (candidate.is_managed) return {};
      const auto lines = node.attempt(
          {{"sh", "-c", R"(cat /etc/exports /etc/exports.d/*.exports | grep '^ *["/]')"}});
      if (!lines) return lines.error();
      if (!lines->out.empty())
        takeover.work.objections.insert(
            base::cat(node.name(), " has exports of its own, which would end; see /etc/exports"));
      return {};
    });
    return {};
  }
};

}  // namespace

const Kind& export_kind() {
  static const ExportKind kKind;
  return kKind;
}

}  // namespace systole::crmd::services
