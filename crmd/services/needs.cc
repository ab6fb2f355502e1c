#include "crmd/services/needs.h"

#include "agents/native/health/target.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

/// A node gets this score once unless it is isolated, and once more if it reaches the hosts. The
/// stickiness lies between one and two steps, so the service moves only from an isolated node to
/// one that reaches the hosts. No score is negative, because that would stop the service.
constexpr int kReachStep = 10000;
constexpr int kReachStickiness = kReachStep * 3 / 2;

ocf::AgentName reach_agent() {
  return {"ocf", "systole", "reach"};
}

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

}  // namespace

base::Result<Member> plan_needs(const std::string& service, const ServiceOptions& options) {
  for (const std::string& host : options.needs) {
    if (const auto target = health::parse_host_or_url(host); !target) return target.error();
  }
  return Member{
      .id = service + "-reach",
      .agent = reach_agent(),
      .parameters = {{"hosts", base::join(options.needs, " ")}, {"attribute", needs_name(service)}},
      .kind = Member::Kind::kNeeds};
}

void prefer_reaching_nodes(xml::Element configuration, xml::Element group) {
  // On the group, the stickiness would count once for each member.
  change::set_value(group.first_child("primitive"), change::kMeta, "resource-stickiness",
                    base::cat(kReachStickiness));
  prefer_nodes(configuration, group, "ne", health::kIsolated);
  prefer_nodes(configuration, group, "eq", health::kReachable);
}

bool forget_reaching_nodes(xml::Element configuration, xml::Element group) {
  const std::string name = needs_name(group.id());
  bool has_found = false;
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
    has_found = true;
  }
  return has_found;
}

}  // namespace systole::crmd::services
