#include "crmd/tools/crm_attribute/agent_values.h"

#include <cstdlib>

#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/model/records.h"

namespace systole::crmd::crm_attribute {

void record_agent_value(client::CibClient& cib, const Selection& selection, std::string_view name) {
  constexpr std::size_t kDigestLength = 12;
  // People set OCF_RESOURCE_INSTANCE to call crm_master by hand, but never the type.
  const bool is_agent = std::getenv("OCF_RESOURCE_TYPE") != nullptr;
  const bool of_node = selection.scope == Scope::kNodes && !selection.utilization;
  if (!is_agent || !cib.is_live() || (!of_node && selection.scope != Scope::kCrmConfig)) return;
  const std::string value = base::cat(name, of_node ? "@" : "", of_node ? selection.node.name : "");
  const Selection entry{.set = std::string(model::kAgentValuesSet),
                        .name = "agent-value-" + base::md5_hex(value).substr(0, kDigestLength)};
  const auto known = find(cib, entry);
  if (known && known->empty()) static_cast<void>(write(cib, entry, std::nullopt, value, {}));
}

}  // namespace systole::crmd::crm_attribute
