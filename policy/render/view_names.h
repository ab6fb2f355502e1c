#pragma once

#include <string>
#include <string_view>

#include "policy/view/view.h"

/// The names of the view's enumerators. They are part of the JSON format
/// (schemas/api/status-1.schema.json), so an existing name must not change.
namespace systole::policy::render {

std::string_view name_of(view::Health health);
std::string_view name_of(view::NodeState state);
std::string_view name_of(view::ResourceState state);
std::string_view name_of(view::StopReason reason);
std::string_view name_of(view::ActionKind kind);
std::string_view name_of(view::Readiness readiness);
std::string_view name_of(NodeKind kind);
std::string_view name_of(Role role);
std::string_view name_of(NoQuorumPolicy policy);
std::string_view name_of(model::ResourceKind kind);
std::string_view name_of(model::ExecutionStatus status);
/// The id of its row, with underscores.
std::string kind_of(const view::Problem& problem);

}  // namespace systole::policy::render
