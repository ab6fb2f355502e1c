#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crmd/admin/change/editing.h"
#include "crmd/admin/services/relations.h"
#include "lib/model/agent_traits.h"

namespace systole::crmd::services {

/// One primitive of a service.
struct Member {
  std::string id;
  ocf::AgentName agent;
  change::Parameters parameters{};  ///< those that no rule governs
  change::Parameters meta{};
  /// What its kind knows beyond the primitive, such as the disk of a mirror.
  change::Parameters notes{};
  /// It runs outside the group, in a clone of its own (lib/model/service.h).
  bool is_companion = false;
  /// It has a template, a rule or a reference, so no word describes it.
  bool is_opaque = false;
  /// It is not in the configuration yet. Its id is then a suggestion, and `metadata` gives its
  /// timeouts.
  bool is_new = false;
  ocf::Metadata metadata{};

  model::AgentTraits traits() const { return model::traits_of(agent); }
  bool is(model::AgentRole role) const { return traits().is(role); }
  /// These three are empty if there is no such value.
  std::string parameter(std::string_view name) const;
  std::string note(std::string_view name) const;
  std::string identity() const { return parameter(traits().identity); }
};

/// What the user calls a service. `add`, `change`, `remove` and the services file all read this
/// value from the configuration, make a second one, and write the difference.
struct Service {
  enum class Form : std::uint8_t {
    kAbsent,
    kGroup,
    kOther,  ///< a primitive, a clone or a bundle; it has relations, but no members
  };

  std::string name;
  Form form = Form::kAbsent;
  /// Those of the group are in the order in which they start.
  std::vector<Member> members{};
  Relations relations{};
  std::vector<std::string> jobs{};  ///< sorted; see jobs.h

  /// Null if there is none.
  const Member* first(model::AgentRole role) const;
  const Member* existing(std::string_view id) const;
  /// The member whose stop also stops all others but the mounts; null if there is none.
  const Member* first_after_mounts() const;
  bool is_stateless() const;
};

Member read_member(xml::Element primitive);

/// Errors: kUsage if `name` is a part of another resource.
base::Result<Service> read_service(xml::Element configuration, const std::string& name);

/// Whether the members, their order, their parameters and their meta attributes are equal.
bool have_same_members(const Service& a, const Service& b);

/// What only one resource may manage, such as "the address 192.0.2.1"; empty if that is unknown.
std::string claim_of(const Member& member);

/// kExists if a resource other than `except` has the member's claim.
base::Result<void> check_unclaimed(xml::Element configuration, const Member& member,
                                   xml::Element except = {});

}  // namespace systole::crmd::services
