// Builds each service again from its words, and compares the result with the real one. A list of
// the known settings would miss those that a later kind or another tool adds.

#include "crmd/admin/services/file/omitted_settings.h"

#include <algorithm>

#include "crmd/admin/change/difference.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/services/description.h"
#include "crmd/admin/services/metadata_cache.h"
#include "crmd/admin/services/service_index.h"
#include "crmd/admin/services/wishes.h"
#include "crmd/admin/services/writing.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/model/records.h"

namespace systole::crmd::services {
namespace {

/// The described members of `present`, with only the parameters that the words give them.
Service reduced_to_words(const Service& present, const Words& words) {
  const Wishes wishes = plan_wishes(present.name, words).value_or({});
  const std::vector<const Member*> matches = match_wishes(wishes, present, Fit::kExact);
  Service service{present.name, Service::Form::kGroup};
  for (std::size_t i = 0; i < wishes.size(); ++i) {
    if (matches[i] == nullptr) continue;
    Member member = *matches[i];
    member.meta.clear();
    member.parameters = wishes[i].defaults;
    for (const auto& pair : wishes[i].parameters)
      member.parameters[pair.first] = matches[i]->parameter(pair.first);
    // Only the nodes can set up a mirror, so the parameters that they would find are copied.
    if (member.is_companion && member.is(model::AgentRole::kMirror)) {
      member.parameters = mirrors::native_parameters(present.name, {});
      member.parameters["nodes"] = matches[i]->parameter("nodes");
    } else if (member.traits().is_mount_agent() && !member.parameters.contains("device")) {
      for (const char* name : {"device", "fstype"})
        member.parameters[name] = matches[i]->parameter(name);
    }
    service.members.push_back(std::move(member));
  }
  return as_described(service, words).value_or(service);
}

bool write_service(xml::Element configuration, const Service& before, const Service& after) {
  std::vector<Difference> differences(1);
  differences.front().before = before;
  differences.front().after = after;
  return write_differences(configuration, differences).ok();
}

/// A drain, a maintenance and a move are a part of the cluster's operation, and no settings.
bool is_operating_state(std::string_view name) {
  return name == "meta target-role" || name == "meta maintenance" ||
         name.find(model::kTemporaryPrefix) != std::string_view::npos ||
         name.starts_with(model::kDrbdBanPrefix);
}

class OmittedSettings {
 public:
  OmittedSettings(const cli::Call& call, xml::Element configuration)
      : index_(configuration), nodes_(call, false, machines::Prompts::kNever) {}

  void add_service(const std::string& name) {
    const xml::Document real = index_.excerpt(name);
    const xml::Element configuration = real.root().first_child("configuration");
    const Service present = read_service(configuration, name).value_or({});
    const Description description = describe(present);
    if (description.described.empty()) return;
    // The file names the other members already, and has the relations.
    Service described = present;
    std::erase_if(described.members,
                  [&](const Member& each) { return !description.described.contains(each.id); });
    for (const Member& member : present.members) {
      const auto primitive = change::find_resource(configuration, member.id);
      if (!primitive || described.existing(member.id) != nullptr) continue;
      change::remove_resource(configuration,
                              member.is_companion ? primitive->parent() : *primitive);
    }
    if (configuration.first_child("constraints"))
      drop_relations(configuration, name, present.relations, {});

    const xml::Document copy = real.clone();
    const xml::Element rebuilt = copy.root().first_child("configuration");
    const Service absent{name};
    const Service fresh = as_new(reduced_to_words(described, description.words));
    if (!write_service(rebuilt, described, absent)) return;
    if (!write_service(rebuilt, absent, fresh)) return;
    for (const change::ObjectChange& each : change::compare_configurations(rebuilt, configuration))
      add_change(each);
  }

  void add_constraint(std::string_view id) {
    if (!is_operating_state(id)) lines_.push_back(base::cat("the constraint ", id));
  }

  std::string text() const {
    if (lines_.empty()) return "";
    std::string text =
        "# This file omits these settings. It leaves them alone, but a new service lacks them:\n";
    for (const std::string& line : lines_) text += base::cat("#   ", base::printable(line), "\n");
    return text;
  }

 private:
  /// The service as `service add` would complete it, as far as that needs no node.
  Service as_new(Service service) {
    const Service absent{service.name};
    service.relations = {};
    for (Member& member : service.members) {
      member.is_new = true;
      // Without the agent, all timeouts are listed.
      member.metadata = metadata_.load(member.agent).value_or({});
    }
    Work work;
    for (Member& member : service.members)
      static_cast<void>(kind_of(member.agent).complete({absent, service, nodes_, work}, member));
    return service;
  }

  void add_change(const change::ObjectChange& change) {
    using Change = change::ObjectChange;
    if (change.id.empty()) return;
    if (change.kind == Change::Kind::kAdded) return add_constraint(change.id);
    if (change.kind == Change::Kind::kRemoved)
      return lines_.push_back(base::cat("the constraint ", change.id, " is removed"));
    for (const change::SettingChange& each : change.settings) {
      if (is_operating_state(each.name)) continue;
      const std::string value = each.after.value_or("");
      lines_.push_back(base::cat(change.id, ": ", each.name, value.empty() ? "" : ": ", value,
                                 each.after ? "" : " is removed"));
    }
  }

  ServiceIndex index_;
  Nodes nodes_;
  MetadataCache metadata_;
  std::vector<std::string> lines_;
};

}  // namespace

std::string omitted_settings_text(const cli::Call& call, xml::Element configuration) {
  OmittedSettings omitted(call, configuration);
  for (const cib::ServiceElements& each : cib::find_services(configuration))
    omitted.add_service(std::string(each.main.id()));
  if (const xml::Element constraints = configuration.first_child("constraints")) {
    for (const xml::Element each : constraints.children()) {
      if (dependent_of(each).empty()) omitted.add_constraint(each.id());
    }
  }
  return omitted.text();
}

}  // namespace systole::crmd::services
