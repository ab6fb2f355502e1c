#include "policy/status/options.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>

#include "lib/base/strings.h"
#include "lib/model/properties.h"

namespace systole::policy {

namespace {

using model::Text;

struct BoolOption {
  Text name;
  bool ClusterOptions::*member;
};

constexpr std::array<BoolOption, 14> kBools = {{
    {"symmetric-cluster", &ClusterOptions::symmetric},
    {"maintenance-mode", &ClusterOptions::maintenance_mode},
    {"stonith-enabled", &ClusterOptions::fencing_enabled},
    {"have-watchdog", &ClusterOptions::have_watchdog},
    {"concurrent-fencing", &ClusterOptions::concurrent_fencing},
    {"startup-fencing", &ClusterOptions::startup_fencing},
    {"fence-remote-without-quorum", &ClusterOptions::fence_remote_without_quorum},
    {"start-failure-is-fatal", &ClusterOptions::start_failure_is_fatal},
    {"stop-all-resources", &ClusterOptions::stop_all_resources},
    {"stop-orphan-resources", &ClusterOptions::stop_removed_resources},
    {"stop-orphan-actions", &ClusterOptions::cancel_removed_actions},
    {"enable-startup-probes", &ClusterOptions::enable_startup_probes},
    {"shutdown-lock", &ClusterOptions::shutdown_lock},
    {"stop-after-migration", &ClusterOptions::stop_after_migration},
}};

struct IntervalOption {
  Text name;
  std::int64_t ClusterOptions::*member;
};

constexpr std::array<IntervalOption, 3> kIntervals = {{
    {"shutdown-lock-limit", &ClusterOptions::shutdown_lock_limit_ms},
    {"priority-fencing-delay", &ClusterOptions::priority_fencing_delay_ms},
    {"node-pending-timeout", &ClusterOptions::node_pending_timeout_ms},
}};

template <typename Value, std::size_t N>
std::optional<Value> named(const std::array<std::pair<Text, Value>, N>& names, Text text) {
  for (const auto& [name, value] : names) {
    if (base::equal_ignoring_case(name, text)) return value;
  }
  return std::nullopt;
}

constexpr std::array<std::pair<Text, NoQuorumPolicy>, 6> kNoQuorumPolicies = {{
    {"stop", NoQuorumPolicy::kStop},
    {"freeze", NoQuorumPolicy::kFreeze},
    {"ignore", NoQuorumPolicy::kIgnore},
    {"demote", NoQuorumPolicy::kDemote},
    {"fence", NoQuorumPolicy::kFence},
    {"suicide", NoQuorumPolicy::kFence},
}};

constexpr std::array<std::pair<Text, PlacementStrategy>, 4> kStrategies = {{
    {"default", PlacementStrategy::kDefault},
    {"utilization", PlacementStrategy::kUtilization},
    {"minimal", PlacementStrategy::kMinimal},
    {"balanced", PlacementStrategy::kBalanced},
}};

constexpr std::array<std::pair<Text, HealthStrategy>, 5> kHealthStrategies = {{
    {"none", HealthStrategy::kNone},
    {"migrate-on-red", HealthStrategy::kMigrateOnRed},
    {"only-green", HealthStrategy::kOnlyGreen},
    {"progressive", HealthStrategy::kProgressive},
    {"custom", HealthStrategy::kCustom},
}};

class OptionReader {
 public:
  explicit OptionReader(const AttributeTable& values) : values_(values) {}

  /// The value under any spelling, or else the default, or else an empty text.
  Text text(Text name) const {
    const model::Property& property = model::property_named(name);
    const auto setting =
        model::find_setting(property, [this](Text spelling) { return values_.find(spelling); });
    return setting ? setting->value : property.default_value.value_or("");
  }

  base::Score score(Text name) const {
    if (const auto score = model::read_score(text(name), {})) return *score;
    return model::read_score(model::property_named(name).default_value.value_or(""), {})
        .value_or(base::Score());
  }

 private:
  const AttributeTable& values_;
};

void read_health(const OptionReader& reader, ClusterOptions& options) {
  options.health_strategy =
      named(kHealthStrategies, reader.text("node-health-strategy")).value_or(HealthStrategy::kNone);
  const base::Score never = base::Score::minus_infinity();
  switch (options.health_strategy) {
    case HealthStrategy::kNone:
      break;
    case HealthStrategy::kMigrateOnRed:
      options.health.red = never;
      break;
    case HealthStrategy::kOnlyGreen:
      options.health.red = options.health.yellow = never;
      break;
    case HealthStrategy::kProgressive:
    case HealthStrategy::kCustom:
      options.health.red = reader.score("node-health-red");
      options.health.yellow = reader.score("node-health-yellow");
      options.health.green = reader.score("node-health-green");
      break;
  }
  if (options.health_strategy == HealthStrategy::kProgressive) {
    options.health_base = reader.score("node-health-base");
  }
}

/// Fencing on loss of quorum is honoured only where it can be told from never having had quorum.
void restrict_fence_policy(const model::Snapshot& snapshot, ClusterOptions& options) {
  if (options.no_quorum_policy != NoQuorumPolicy::kFence) return;
  const bool had_quorum = snapshot.no_quorum_panic || snapshot.quorate;
  if (!options.fencing_enabled || !had_quorum) options.no_quorum_policy = NoQuorumPolicy::kStop;
}

AttributeTable effective_properties(const model::Snapshot& snapshot, const RuleContext& context) {
  model::AttributeSets sets = snapshot.cluster_properties;
  const auto bootstrap = std::find_if(
      sets.begin(), sets.end(), [](const auto& set) { return set.id == "cib-bootstrap-options"; });
  AttributeTable values;
  if (bootstrap != sets.end()) collect({*bootstrap}, context, values);
  collect(sets, context, values);
  return values;
}

}  // namespace

ClusterOptions read_options(const model::Snapshot& snapshot, const RuleContext& context) {
  const AttributeTable values = effective_properties(snapshot, context);
  const OptionReader reader(values);
  ClusterOptions options;
  for (const BoolOption& option : kBools) {
    options.*option.member =
        model::boolean_value(model::property_named(option.name), reader.text(option.name));
  }
  for (const IntervalOption& option : kIntervals) {
    options.*option.member =
        model::duration_value_ms(model::property_named(option.name), reader.text(option.name));
  }
  options.no_quorum_policy =
      named(kNoQuorumPolicies, reader.text("no-quorum-policy")).value_or(NoQuorumPolicy::kStop);
  options.placement_strategy =
      named(kStrategies, reader.text("placement-strategy")).value_or(PlacementStrategy::kDefault);
  const Text action = reader.text("stonith-action");
  options.fence_with_off = action == "off" || action == "poweroff";
  if (!options.fencing_enabled) options.startup_fencing = false;
  if (!options.shutdown_lock) options.shutdown_lock_limit_ms = 0;
  options.cluster_name = reader.text("cluster-name");
  options.cluster_delay = reader.text("cluster-delay");
  options.fencing_timeout = reader.text("stonith-timeout");
  options.batch_limit = reader.text("batch-limit");
  const Text limit = reader.text("migration-limit");
  if (model::leading_integer(limit).value_or(-1) > 0) options.migration_limit = limit;
  read_health(reader, options);
  restrict_fence_policy(snapshot, options);
  return options;
}

}  // namespace systole::policy
