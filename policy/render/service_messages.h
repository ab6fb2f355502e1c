#pragma once

#include <string>
#include <vector>

#include "policy/view/view.h"

/// The texts about a service and its standby. They are not escaped.
namespace systole::policy::render {

/// A group's state leaves out the members that are stopped on purpose. Null if there is none.
const view::Resource* first_stopped_member(const view::View& view, view::ResourceIndex group);

/// "current", or "node2 syncing, 40 %". Empty for a service without a mirror.
std::string mirror_summary(const view::View& view, const view::Service& service);

/// What is wrong or unusual: "maintenance", "resource down (web-nginx), 1 more problem".
std::string service_notes(const view::View& view, const view::Service& service);

/// "ready", "not ready" or "unknown". Empty for a service that does not run.
std::string standby_text(const view::Service& service);

/// The command that adds the findings to the accepted ones.
std::string accept_command(const view::View& view, const std::vector<view::Finding>& findings);

}  // namespace systole::policy::render
