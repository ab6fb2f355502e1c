#pragma once

#include <string>

#include "policy/view/view.h"

/// The short texts in the row of a service. They are not escaped.
namespace systole::policy::render {

/// "current", or "node2 syncing, 40 %". Empty for a service without a mirror.
std::string mirror_summary(const view::View& view, const view::Service& service);

/// What is wrong or unusual: "maintenance", "resource down (web-nginx), 1 more problem".
std::string service_notes(const view::View& view, const view::Service& service);

}  // namespace systole::policy::render
