#pragma once

#include "crmd/tools/crm_attribute/attributes.h"

namespace systole::crmd::crm_attribute {

/// If a resource agent runs this tool, notes in model::kAgentValuesSet that the cluster property or
/// permanent node attribute `name` is the agent's, so that `systole apply` keeps it. A failure is
/// ignored, because the agent needs its value in any case.
void record_agent_value(client::CibClient& cib, const Selection& selection, std::string_view name);

}  // namespace systole::crmd::crm_attribute
