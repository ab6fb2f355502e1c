#pragma once

#include <string>
#include <vector>

#include "lib/base/duration.h"
#include "lib/model/agent_traits.h"
#include "lib/ocf/manual_action.h"
#include "lib/xml/element.h"

namespace systole::crmd::emergency_command {

/// A primitive that runs without the cluster.
struct Member {
  std::string id;
  ocf::AgentName agent;
  /// What the scheduler would pass to its start.
  std::vector<std::pair<std::string, std::string>> parameters{};
  base::Milliseconds start_timeout{};
  base::Milliseconds stop_timeout{};

  model::AgentTraits traits() const { return model::traits_of(agent); }
  bool is(model::AgentRole role) const { return traits().is(role); }
  /// Empty if there is none.
  std::string parameter(std::string_view name) const;
  /// The address, the directory or the name of the mirror; empty for other members.
  std::string identity() const { return parameter(traits().identity); }
};
using Members = std::vector<Member>;

/// The members of `services` and of all that they are ordered after, in the order in which the
/// scheduler would start them if `node` were the only node. Bans, drains, maintenance and the
/// stop of a whole service do not count. Health checks are left out, because nobody would act on
/// them. Errors: kNotFound, and kUnsupported for a service that needs the cluster's daemons.
base::Result<Members> plan_members(xml::Element cib, const std::vector<std::string>& services,
                                   const std::string& node);

/// The names of the mirrors among `members`.
std::vector<std::string> mirrors_of(const Members& members);

}  // namespace systole::crmd::emergency_command
