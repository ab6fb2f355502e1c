#include "fencing/shell/cib_reader.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "fencing/core/other_hosts.h"
#include "fencing/core/profile.h"
#include "fencing/core/turn_needs.h"
#include "fencing/shell/node_rule.h"
#include "fencing/shell/standing.h"
#include "lib/base/duration.h"
#include "lib/base/pattern.h"
#include "lib/base/score.h"
#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/properties.h"
#include "lib/cib/witness_scope.h"
#include "lib/xml/xpath.h"

namespace systole::fencing {
namespace {

using base::Score;
using cib::Values;
using xml::Element;

class Reader {
 public:
  Reader(Element cib, const std::string& local)
      : cib_(cib), configuration_(cib.first_child("configuration")), local_(local) {}

  Configuration read();

 private:
  void read_nodes();
  void read_devices(Element parent, const std::vector<std::string>& ids, bool stopped);
  void read_device(Element primitive, const std::vector<std::string>& ids);
  void read_levels();

  Element section(std::string_view name) const {
    return configuration_ ? configuration_.first_child(name) : Element();
  }
  Element resolve(Element element) const {
    return element ? cib::resolve_reference(configuration_, element) : element;
  }
  Element template_of(Element primitive) const;
  void merge_where(std::optional<bool> verdict, Element owner, std::string_view sets,
                   Values& values) const;
  void merge(Element owner, std::string_view sets, Values& values) const;
  bool is_stopped(Element resource) const;
  bool allowed_here(const std::vector<std::string>& ids) const;
  std::vector<std::string> names_of(Element primitive, const std::vector<std::string>& ids) const;
  bool concerns(Element constraint, const std::vector<std::string>& ids) const;
  std::optional<Score> score_here(Element constraint) const;
  bool is_symmetric() const;
  bool takes_turns_by_default() const;

  Element cib_;
  Element configuration_;
  const std::string& local_;
  Values here_;  ///< attributes of the local node, for rules
  Configuration result_;
  std::vector<Device> all_devices_;  ///< also those that this node may not use
};

Element Reader::template_of(Element primitive) const {
  const auto id = primitive.attribute("template");
  const Element resources = section("resources");
  return id && resources ? resources.first_child("template", *id) : Element();
}

/// Adds the name-value pairs of the owner's sets whose rules come to this verdict; what is there
/// stays.
void Reader::merge_where(std::optional<bool> verdict, Element owner, std::string_view sets,
                         Values& values) const {
  for (const Element set : cib::ranked_sets(configuration_, owner, sets)) {
    const Element rule = resolve(set.first_child("rule"));
    const std::optional<bool> holds = rule ? rule_holds(rule, here_) : true;
    if (holds == verdict) cib::collect_values(configuration_, set, values);
  }
}

/// Sets that may or may not hold only give what no other does.
void Reader::merge(Element owner, std::string_view sets, Values& values) const {
  merge_where(true, owner, sets, values);
  merge_where(std::nullopt, owner, sets, values);
}

bool Reader::is_stopped(Element resource) const {
  Values meta;
  merge_where(true, resource, "meta_attributes", meta);
  if (const Element base = template_of(resource)) merge_where(true, base, "meta_attributes", meta);
  const auto role = meta.find("target-role");
  return role != meta.end() && base::equal_ignoring_case(role->second, "Stopped");
}

/// `ids` and what else constraints may call the primitive by: its tags and its template.
std::vector<std::string> Reader::names_of(Element primitive,
                                          const std::vector<std::string>& ids) const {
  std::vector<std::string> names = ids;
  if (const auto base = primitive.attribute("template")) names.emplace_back(*base);
  const Element tags = section("tags");
  if (!tags) return names;
  for (const Element tag : tags.children("tag")) {
    const auto is_tagged = [&](const std::string& id) { return tag.first_child("obj_ref", id); };
    if (std::any_of(ids.begin(), ids.end(), is_tagged)) names.emplace_back(tag.id());
  }
  return names;
}

bool Reader::concerns(Element constraint, const std::vector<std::string>& ids) const {
  const auto is_one = [&ids](std::string_view id) {
    return std::find(ids.begin(), ids.end(), id) != ids.end();
  };
  if (const auto id = constraint.attribute("rsc")) return is_one(*id);
  if (const auto pattern = constraint.attribute("rsc-pattern")) {
    const bool inverted = pattern->starts_with('!');
    const auto compiled = base::Pattern::compile(pattern->substr(inverted ? 1 : 0));
    // Patterns are about resources that are part of no other.
    return compiled && compiled->matches(ids.front()) != inverted;
  }
  for (const Element set : constraint.children("resource_set")) {
    for (const Element reference : set.children("resource_ref")) {
      if (is_one(reference.id())) return true;
    }
  }
  return false;
}

/// The score that a constraint gives this node; nothing when it says nothing about it.
std::optional<Score> Reader::score_here(Element constraint) const {
  if (const auto node = constraint.attribute("node")) {
    if (!base::equal_ignoring_case(*node, local_)) return std::nullopt;
    const auto score = base::parse_score(constraint.attribute_or("score", "0"));
    return score ? *score : Score();
  }
  // What no node has in the configuration is one of the status, if anything.
  const MayHave is_transient = [this](std::string_view name) {
    return std::none_of(result_.node_attributes.begin(), result_.node_attributes.end(),
                        [&](const auto& node) { return node.second.contains(std::string(name)); });
  };
  std::optional<Score> sum;
  for (const Element child : constraint.children("rule")) {
    const Element rule = resolve(child);
    if (!rule) continue;
    const Score score = base::parse_score(rule.attribute_or("score", "0")).value_or(Score());
    // What cannot be judged here speaks for the device.
    const bool holds = rule_holds(rule, here_, is_transient).value_or(score >= Score());
    if (holds) sum = sum.value_or(Score()) + score;
  }
  return sum;
}

bool Reader::is_symmetric() const {
  return cib::property_is_true(cib_, "symmetric-cluster");
}

bool Reader::allowed_here(const std::vector<std::string>& ids) const {
  std::optional<Score> sum;
  if (const Element constraints = section("constraints")) {
    for (const Element constraint : constraints.children("rsc_location")) {
      const std::string_view role = constraint.attribute_or("role", "");
      if (role == "Promoted" || role == "Master" || !concerns(constraint, ids)) continue;
      if (const auto score = score_here(constraint)) sum = sum.value_or(Score()) + *score;
    }
  }
  if (!sum) return is_symmetric();
  return *sum >= Score();
}

void Reader::read_nodes() {
  const Element nodes = section("nodes");
  if (!nodes) return;
  for (const Element node : nodes.children("node")) {
    const std::string name(node.attribute_or("uname", ""));
    if (name.empty()) continue;
    Values attributes;
    merge(node, "instance_attributes", attributes);
    result_.node_attributes[name].insert(attributes.begin(), attributes.end());
    if (const auto id = base::parse_integer<std::uint32_t>(node.id())) result_.node_ids[name] = *id;
    if (!base::equal_ignoring_case(name, local_)) continue;
    here_ = attributes;
    here_["#id"] = node.id();
  }
  here_["#uname"] = local_;
  here_["#kind"] = "cluster";
}

void Reader::read_device(Element primitive, const std::vector<std::string>& ids) {
  const Element base = template_of(primitive);
  const auto own = [&](std::string_view name) {
    return primitive.attribute_or(name, base ? base.attribute_or(name, "") : std::string_view());
  };
  if (own("class") != "stonith" || is_stopped(primitive)) return;
  Device device;
  device.id = primitive.id();
  device.agent = own("type");
  Values parameters;
  merge(primitive, "instance_attributes", parameters);
  if (base) merge(base, "instance_attributes", parameters);
  device.parameters.insert(parameters.begin(), parameters.end());
  Values meta;
  merge(primitive, "meta_attributes", meta);
  if (base) merge(base, "meta_attributes", meta);
  if (const auto provides = meta.find("provides"); provides != meta.end()) {
    device.parameters.emplace("provides", provides->second);
  }
  if (!device.agent.starts_with("fence_")) device.agent_namespace = "heartbeat";
  for (Element owner = primitive.parent(); !owner.is("resources"); owner = owner.parent()) {
    merge(owner, "meta_attributes", meta);
  }
  if (const Element defaults = section("rsc_defaults")) merge(defaults, "meta_attributes", meta);
  for (const std::string_view name : kProfileSettings) {
    if (const auto set = meta.find(name); set != meta.end())
      device.profile.emplace(name, set->second);
  }
  if (allowed_here(names_of(primitive, ids))) result_.devices.push_back(device);
  if (is_libvirt_host(device)) result_.libvirt_hosts.push_back(device);
  all_devices_.push_back(std::move(device));
}

/// `ids` are the resource's own and those of what it is part of, any of which may be constrained.
void Reader::read_devices(Element parent, const std::vector<std::string>& ids, bool stopped) {
  for (const Element child : parent.children()) {
    std::vector<std::string> own = ids;
    own.emplace_back(child.id());
    if (child.is("primitive")) {
      if (!stopped) read_device(child, own);
    } else if (child.is("group") || child.is("clone") || child.is("master")) {
      read_devices(child, own, stopped || is_stopped(child));
    }
  }
}

void Reader::read_levels() {
  const Element topology = section("fencing-topology");
  if (!topology) return;
  for (const Element row : topology.children("fencing-level")) {
    Level level;
    if (const auto name = row.attribute("target")) {
      level.target = {.kind = LevelTarget::Kind::kName, .name = std::string(*name), .value = {}};
    } else if (const auto pattern = row.attribute("target-pattern")) {
      level.target = {
          .kind = LevelTarget::Kind::kPattern, .name = std::string(*pattern), .value = {}};
    } else {
      level.target = {.kind = LevelTarget::Kind::kAttribute,
                      .name = std::string(row.attribute_or("target-attribute", "")),
                      .value = std::string(row.attribute_or("target-value", ""))};
    }
    level.index = base::parse_integer<int>(row.attribute_or("index", "")).value_or(0);
    for (const std::string_view id : base::split(row.attribute_or("devices", ""), ", ")) {
      level.devices.emplace_back(id);
    }
    result_.levels.push_back(std::move(level));
  }
}

/// Two nodes take turns unless somebody has set kTurnProperty, or something else decides their
/// race.
bool Reader::takes_turns_by_default() const {
  if (result_.node_ids.size() != 2 || result_.witness != WitnessUse::kNone ||
      cib::cluster_property(cib_, kTurnProperty) || !cib::property_is_true(cib_, "stonith-enabled"))
    return false;
  const auto priority_delay =
      base::parse_duration(cib::property_text(cib_, "priority-fencing-delay"));
  if (priority_delay.value_or(milliseconds(0)) > milliseconds(0)) {
    const auto priorities = xml::xpath(cib_, "//meta_attributes/nvpair[@name='priority']");
    if (priorities && !priorities->empty()) return false;
  }
  return fence_at_the_same_time(result_, all_devices_);
}

Configuration Reader::read() {
  if (!configuration_) return {};
  read_nodes();
  if (const Element resources = section("resources")) read_devices(resources, {}, false);
  read_levels();
  result_.turn = read_turn(cib_);
  if (cib::has_witness(cib_)) {
    result_.witness = cib::read_witness_scope(cib_).uncovered.empty() ? WitnessUse::kFences
                                                                      : WitnessUse::kChoosesWinner;
  }
  if (result_.node_ids.size() == 2) result_.needs = turn_needs(result_, all_devices_);
  if (takes_turns_by_default()) result_.turn = kDefaultTurn;
  result_.watchdog_timeout =
      base::parse_watchdog_timeout(cib::property_text(cib_, "stonith-watchdog-timeout"));
  // One of a template says no type of its own.
  const Element watchdog = xml::find(configuration_, "primitive", kWatchdogDevice);
  result_.watchdog_configured =
      watchdog && watchdog.attribute_or("type", kWatchdogAgent) == kWatchdogAgent;
  return std::move(result_);
}

}  // namespace

Configuration read_configuration(Element cib, const std::string& local) {
  return Reader(cib, local).read();
}

}  // namespace systole::fencing
