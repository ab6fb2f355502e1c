#include "lib/cib/witness_scope.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/fencing_need.h"
#include "lib/cib/properties.h"
#include "lib/cib/services.h"
#include "lib/model/agent_hazard.h"
#include "lib/model/witness.h"

namespace systole::cib {
namespace {

using model::AgentHazard;
using model::AgentRole;

class ScopeReader {
 public:
  explicit ScopeReader(xml::Element configuration) : configuration_(configuration) {}

  WitnessScope read() {
    const xml::Element resources = configuration_.first_child("resources");
    if (!resources) return {};
    for (const ServiceElements& service : find_services(configuration_)) {
      const bool has_mirror = std::ranges::any_of(service.companions, [](xml::Element clone) {
        return traits_of(clone.first_child("primitive")).is(AgentRole::kMirror);
      });
      if (has_mirror) mirrored_.push_back(service.main.id());
    }
    read_children(resources);
    return std::move(scope_);
  }

 private:
  void read_children(xml::Element parent) {
    for (const xml::Element child : parent.children()) {
      if (child.is("primitive")) read_primitive(child);
      if (child.is("group") || child.is("clone") || child.is("master")) read_children(child);
      if (child.is("bundle"))
        scope_.uncovered.push_back({std::string(child.id()), "it is a bundle"});
    }
  }

  /// Its template, or the primitive itself.
  xml::Element definition_of(xml::Element primitive) const {
    const xml::Element found = configuration_.first_child("resources")
                                   .first_child("template", primitive.attribute_or("template", ""));
    return found ? found : primitive;
  }

  void collect(xml::Element owner, std::string_view kind, Values& values) const {
    if (!owner) return;
    for (const xml::Element set : ranked_sets(configuration_, owner, kind)) {
      if (!set.first_child("rule")) collect_values(configuration_, set, values);
    }
  }

  Values own_values(xml::Element primitive, std::string_view kind) const {
    Values values;
    collect(primitive, kind, values);
    collect(definition_of(primitive), kind, values);
    return values;
  }

  Values inherited_meta(xml::Element primitive) const {
    Values meta = own_values(primitive, "meta_attributes");
    for (xml::Element owner = primitive.parent(); !owner.is("resources"); owner = owner.parent()) {
      collect(owner, "meta_attributes", meta);
      if (owner.is("master")) meta["promotable"] = "true";
    }
    collect(configuration_.first_child("rsc_defaults"), "meta_attributes", meta);
    return meta;
  }

  static bool says_yes(std::string_view value) { return base::parse_bool(value).value_or(false); }

  bool is_mirrored(xml::Element primitive) const {
    return std::ranges::count(mirrored_, primitive.parent().id()) > 0;
  }

  /// Whether a mount is that of DRBD, a bind mount of a folder in it, or a tmpfs over such a
  /// folder.
  bool shows_only_drbd(xml::Element mount) const {
    Values own = own_values(mount, "instance_attributes");
    if (own["device"].starts_with("/dev/drbd")) return true;
    const std::string_view path = own["fstype"] == "tmpfs"  ? own["directory"]
                                  : own["fstype"] == "none" ? own["device"]
                                                            : "";
    if (path.find("/..") != std::string_view::npos) return false;
    for (const xml::Element other : mount.parent().children("primitive")) {
      Values values = own_values(other, "instance_attributes");
      if (values["device"].starts_with("/dev/drbd") && !values["directory"].empty() &&
          path.starts_with(base::cat(values["directory"], "/")))
        return true;
    }
    return false;
  }

  AgentHazard hazard_of(xml::Element primitive) const {
    const xml::Element definition = definition_of(primitive);
    return model::hazard_of(definition.attribute_or("class", ""),
                            definition.attribute_or("provider", ""),
                            definition.attribute_or("type", ""));
  }

  /// Empty if the witness covers it, at least with the user's consent.
  std::string_view obstacle_of(xml::Element primitive, Values& meta) const {
    const model::AgentTraits traits = traits_of(primitive);
    switch (traits.role) {
      case AgentRole::kAddress:
        return traits.is_native ? "" : "only the addresses of ocf:systole:ip expire by themselves";
      case AgentRole::kMirror:
        return "only ocf:systole:mirror asks the witness";
      case AgentRole::kMount:
        if (!shows_only_drbd(primitive)) return "it is not on a mirror";
        [[fallthrough]];
      case AgentRole::kExport:
        return is_mirrored(primitive) ? "" : "it is not on a mirror";
      default:
        break;
    }
    const AgentHazard hazard = hazard_of(primitive);
    if (says_yes(meta["promotable"]) || hazard == AgentHazard::kReplica)
      return "it replicates its data by itself";
    // Only guests migrate, so that attribute also reveals one with an agent of the user's own.
    const bool is_guest = hazard == AgentHazard::kGuest || !meta["remote-node"].empty() ||
                          (hazard == AgentHazard::kUnknown && says_yes(meta["allow-migrate"]));
    const bool is_storage = hazard == AgentHazard::kStorage || traits.shares_data;
    return is_guest || is_storage ? "it must never run twice" : "";
  }

  void read_primitive(xml::Element primitive) {
    const std::string id(primitive.id());
    const model::AgentTraits traits = traits_of(primitive);
    Values meta = inherited_meta(primitive);
    const bool is_own_mirror = traits.is(AgentRole::kMirror) && traits.is_native;
    if (is_own_mirror)
      scope_.mirrors.emplace_back(own_values(primitive, "instance_attributes")[traits.identity]);
    if (is_own_mirror || traits.is(AgentRole::kFenceDevice) || traits.is(AgentRole::kReach) ||
        traits.is(AgentRole::kDirector) || traits.is(AgentRole::kMirrorState) ||
        fencing_need(configuration_, primitive) == FencingNeed::kNever) {
      return scope_.exempt.push_back(id);
    }
    if (traits.is(AgentRole::kCheck)) return;
    const bool is_single = !has_instances(primitive) || meta["clone-max"] == "1";
    if (is_single) scope_.single.push_back(id);
    if (is_single && !is_mirrored(primitive)) scope_.has_unmirrored_service = true;
    if (const std::string_view obstacle = obstacle_of(primitive, meta); !obstacle.empty()) {
      return scope_.uncovered.push_back({id, std::string(obstacle)});
    }
    if (traits.is(AgentRole::kProgram))
      read_program(primitive, is_single || says_yes(meta["globally-unique"]), is_single);
  }

  void read_program(xml::Element primitive, bool moves, bool is_single) {
    const std::string id(primitive.id());
    const AgentHazard hazard = hazard_of(primitive);
    // The consent is not inherited, because it would then cover members that are added later.
    const std::string_view consent =
        own_values(primitive, "meta_attributes")[model::kWitnessConsent];
    // A takeover does not start a clone, because that already runs on the surviving node.
    const bool is_harmless =
        hazard == AgentHazard::kNone || (hazard == AgentHazard::kProgram && !moves);
    if (consent.empty() ? !is_harmless : !says_yes(consent)) {
      return scope_.uncovered.push_back(
          {.id = id,
           .reason = "nobody has confirmed that it writes only to a mirror",
           .needs_only_consent = true,
           .is_denied = !consent.empty(),
           .has_unknown_agent = hazard == AgentHazard::kUnknown});
    }
    const xml::Element definition = definition_of(primitive);
    if (is_single && definition.attribute("class") != "ocf")
      scope_.units.emplace_back(definition.attribute_or("type", ""));
  }

  xml::Element configuration_;
  std::vector<std::string_view> mirrored_;  ///< the groups that have a mirror
  WitnessScope scope_;
};

}  // namespace

WitnessScope read_witness_scope(xml::Element cib) {
  const xml::Element configuration = cib.first_child("configuration");
  return configuration ? ScopeReader(configuration).read() : WitnessScope();
}

bool has_witness(xml::Element cib) {
  return !property_text(cib, model::kWitnessProperty).empty();
}

bool fences_by_lease(xml::Element cib, const WitnessScope& scope) {
  return has_witness(cib) && scope.uncovered.empty() && property_is_true(cib, "stonith-enabled");
}

}  // namespace systole::cib
