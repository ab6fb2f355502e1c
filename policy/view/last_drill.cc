#include "policy/view/last_drill.h"

#include "lib/base/strings.h"
#include "lib/model/records.h"
#include "policy/view/parts.h"

namespace systole::policy::view {

std::optional<Drill> find_last_drill(const model::Snapshot& snapshot) {
  for (const model::AttributeSet& set : snapshot.cluster_properties) {
    if (set.id != model::kDrillSet) continue;
    Drill drill;
    for (const model::NameValue& pair : set.values) {
      if (pair.name == model::kDrillResult) drill.result = pair.value;
      if (pair.name == model::kDrillSummary) drill.summary = pair.value;
      if (pair.name == model::kDrillTime) {
        drill.time = recorded_time(base::parse_integer<std::int64_t>(pair.value)).value_or(Time());
      }
    }
    return drill;
  }
  return std::nullopt;
}

}  // namespace systole::policy::view
