#include "crmd/core/operations/failure_streaks.h"

#include <algorithm>
#include <string>

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/model/failure_policy.h"

namespace systole::crmd {
namespace {

/// A resource that fails sooner after its start has not recovered.
constexpr std::int64_t kWorkingSeconds = 10;

bool had_been_working(const Replica& replica, const Operation& failed, std::int64_t time) {
  const xml::Element record = recorded_resource(replica, failed.node_id, failed.resource);
  if (!record || !is_recurring(failed)) return false;
  const xml::Element start = record.first_child("lrm_rsc_op", failed.resource + "_last_0");
  if (!start) return false;
  const auto number = [&](std::string_view name) -> std::int64_t {
    return base::parse_integer<std::uint32_t>(start.attribute_or(name, "")).value_or(0);
  };
  return time >= number("last-rc-change") + number("exec-time") / 1000 + kWorkingSeconds;
}

}  // namespace

bool has_retry_policy(const Operation& operation) {
  return std::ranges::any_of(operation.parameters, [](const auto& each) {
    return each.first == model::kFailurePolicyParameter && each.second == model::kRetryPolicy;
  });
}

void count_in_streak(const OperationContext& state, const Operation& failed, std::int64_t time) {
  if (!has_retry_policy(failed)) return;
  const std::string name = model::streak_attribute(failed.resource);
  if (had_been_working(state.replica, failed, time)) {
    AttributeQuery query;
    query.name = name;
    const AttributeAnswer answer = state.attributes.table.query(query);
    for (const auto& [node, value] : answer.values) {
      // The history would report a deletion as a cleanup.
      if (value) set_attribute(state, node, name, "0");
    }
  }
  set_attribute(state, failed.node, name, "value++");
}

}  // namespace systole::crmd
