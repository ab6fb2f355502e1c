#pragma once

#include <string>
#include <vector>

#include "crmd/admin/change/application.h"
#include "crmd/admin/machines/step.h"
#include "crmd/admin/services/writing.h"

/// The stop of a deleted resource is ordered with nothing, so its successor could start on the same
/// data while it still runs. A change therefore stops such resources in a commit of their own.
namespace systole::crmd::services {

bool is_active_in(const policy::view::View& view, const std::string& id);
bool is_in_maintenance(const policy::view::View& view, std::string_view id);

/// Stops members, and services with their companions. A member gets a temporary ban, so that the
/// status shows its service as down if the command dies. It also removes the relations that
/// `differences` remove, so that a service which no longer depends on them keeps running.
change::ChangeRequest stopping(std::vector<std::string> ids,
                               std::vector<Difference> differences = {});

/// The resource that decides where a service runs: its mirror if it has one, because a ban of the
/// service does not prevent a promotion.
std::string leading_resource(xml::Element configuration, const std::string& service);

/// Gives that resource a temporary constraint which keeps the service on `node`.
base::Result<void> keep_on_node(xml::Element configuration, const std::string& service,
                                const std::string& node, base::Milliseconds timeout);

/// Objects if a service still runs after the change of stopping().
void object_to_running(const change::Preview& stopped, const std::string& service,
                       change::Preview& shown);

/// Returns the ids of the services and members that must stop before the commit, and tells the
/// user.
base::Result<std::vector<std::string>> review_early_stops(
    const std::vector<Difference>& differences, change::Preview& preview);

/// Taking it back restores the roles and relations of the configuration `before`, which must
/// outlive it.
machines::Step early_stop_step(change::Application& application,
                               const std::vector<std::string>& ids,
                               const std::vector<Difference>& differences, xml::Element before);

}  // namespace systole::crmd::services
