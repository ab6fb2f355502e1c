#pragma once

#include <set>
#include <string>
#include <string_view>

#include "crmd/admin/cli/check/rules.h"
#include "lib/cib/document.h"
#include "lib/xml/element.h"

/// The findings of `systole check --switch`: what would differ if Systole ran a Pacemaker cluster.
namespace systole::crmd::check_command {

/// Why a node would stay out of the cluster with this CIB. `cib` has Systole's schemas.
Findings find_refusal(const cib::Document& cib);

/// Resources that Systole cannot run.
Findings find_unsupported_resources(xml::Element cib);

/// Properties that the Pacemaker of this CIB ignores, but that Systole would obey.
Findings find_ignored_properties(xml::Element cib);

/// Settings that Systole would ignore at a cost. `text` is the content of the file `path`.
Findings find_unsupported_settings(std::string_view path, std::string_view text);

/// The actions of a transition graph that change a service or a node, such as "stop web on node1".
/// Instance numbers are left out, because two schedulers may number equal instances differently.
std::multiset<std::string> disruptive_actions(xml::Element graph);

struct PlanPair {
  std::string lost_node;  ///< empty for the cluster as it is
  std::multiset<std::string> pacemaker;
  std::multiset<std::string> systole;
};

/// A difference for the cluster as it is takes effect at the switch, so it is an error.
Findings find_plan_difference(const PlanPair& plans);

}  // namespace systole::crmd::check_command
