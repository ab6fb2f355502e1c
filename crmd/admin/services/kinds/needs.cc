// --needs: a clone of ocf:systole:reach, and constraints on its node attribute.

#include <algorithm>

#include "agents/native/health/target.h"
#include "crmd/admin/services/kind.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"

namespace systole::crmd::services {
namespace {

constexpr Word kNeeds{
    {"needs", 0, "HOST", "Move the service when only other nodes\nreach this host"}};

/// A node gets this score once unless it is isolated, and once more if it reaches the hosts. The
/// stickiness lies between one and two steps, so the service moves only from an isolated node to
/// one that reaches the hosts. No score is negative, because that would stop the service.
constexpr int kReachStep = 10000;
constexpr int kReachStickiness = kReachStep * 3 / 2;

/// Both the id of the clone and the name of the node attribute.
std::string needs_name(std::string_view service) {
  return base::cat(service, "-needs");
}

void prefer_nodes(xml::Element configuration, xml::Element group, std::string_view operation,
                  std::string_view value) {
  using change::append_with_id;
  const std::string attribute = needs_name(group.id());
  const std::string id = base::cat(attribute, operation == "ne" ? "-not-" : "-", value);
  xml::Element location =
      append_with_id(configuration.first_child("constraints"), "rsc_location", id);
  location.set_attribute("rsc", group.first_child("primitive").id());
  xml::Element rule = append_with_id(location, "rule", id + "-rule");
  rule.set_attribute("score", base::cat(kReachStep));
  xml::Element expression = append_with_id(rule, "expression", id + "-expression");
  expression.set_attribute("attribute", attribute);
  expression.set_attribute("operation", operation);
  expression.set_attribute("value", value);
}

void prefer_reaching_nodes(xml::Element configuration, xml::Element group) {
  // On the group, the stickiness would count once for each member.
  change::set_value(group.first_child("primitive"), change::kMeta, "resource-stickiness",
                    base::cat(kReachStickiness));
  prefer_nodes(configuration, group, "ne", health::kIsolated);
  prefer_nodes(configuration, group, "eq", health::kReachable);
}

void forget_reaching_nodes(xml::Element configuration, xml::Element group) {
  const std::string name = needs_name(group.id());
  for (const std::string& id :
       {base::cat(name, "-not-", health::kIsolated), base::cat(name, "-", health::kReachable)}) {
    xml::Element location =
        configuration.first_child("constraints").first_child("rsc_location", id);
    if (!location) continue;
    if (const xml::Element first =
            group.first_child("primitive", location.attribute_or("rsc", ""))) {
      change::remove_value(first, change::kMeta, "resource-stickiness");
    }
    location.remove();
  }
}

class NeedsKind final : public Kind {
 public:
  std::vector<Word> words() const override { return {kNeeds}; }
  std::string_view help() const override {
    return "--needs pings a host from all nodes, or connects to tcp://HOST:PORT. If no node "
           "reaches the\n"
           "host, the service keeps running where it is.\n";
  }
  bool runs(const ocf::AgentName& agent) const override {
    return model::traits_of(agent).is(model::AgentRole::kReach);
  }

  void describe(const Service& /*service*/, const Member& member, Words& words) const override {
    const std::string hosts = member.identity();
    for (const std::string_view host : base::split(hosts, " "))
      words.add(kNeeds, std::string(host));
  }

  base::Result<void> plan(const std::string& service, const Words& words,
                          Wishes& wishes) const override {
    if (!words.has(kNeeds)) return {};
    for (const std::string& host : words.values(kNeeds)) {
      if (const auto target = health::parse_host_or_url(host); !target) return target.error();
    }
    wishes.push_back(
        {"reach",
         own_agent("reach"),
         Rank::kOfCompanion,
         {{"hosts", base::join(words.values(kNeeds), " ")}, {"attribute", needs_name(service)}}});
    return {};
  }

  /// The constraints are on the first member, and another one may have become the first.
  void update(xml::Element configuration, xml::Element group) const override {
    const std::string name = needs_name(group.id());
    const bool has_probe = std::ranges::count(cib::find_companions(configuration, group.id()), name,
                                              &xml::Element::id) > 0;
    const xml::Element location =
        configuration.first_child("constraints")
            .first_child("rsc_location", base::cat(name, "-", health::kReachable));
    if (has_probe && location && location.attribute("rsc") == group.first_child("primitive").id())
      return;
    forget_reaching_nodes(configuration, group);
    if (has_probe) prefer_reaching_nodes(configuration, group);
  }
};

}  // namespace

const Kind& needs_kind() {
  static const NeedsKind kKind;
  return kKind;
}

}  // namespace systole::crmd::services
